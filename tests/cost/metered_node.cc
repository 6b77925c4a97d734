#include "cost/metered_node.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "base/fail_stop.h"
#include "cost/work.h"
#include "io/http/errand.h"
#include "io/http/http_answers.h"
#include "io/http/type_answers.h"
#include "io/redis/loop_activity.h"
#include "node/ring_node.h"
#include "redis/conversation.h"
#include "redis/program.h"
#include "redis/scan_places.h"
#include "redis/script_cache.h"
#include "redis/subscriptions.h"
#include "support/three_regions.h"
#include "topology/topology_text.h"

namespace meridian::cost {
namespace {

class CountingDisk final : public Storage {
 public:
  using Visitor = std::function<bool(const Entry&)>;

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override {
    ++WorkDone().rows_read;
    return rows.Get(column, key);
  }
  Result<std::vector<std::optional<Bytes>>> MultiGet(
      Column column, const std::vector<Bytes>& keys) const override {
    WorkDone().rows_read += keys.size();
    return rows.MultiGet(column, keys);
  }
  Result<Done> Scan(Column column, ByteView from, ByteView to,
                    const Visitor& visit) const override {
    return rows.Scan(column, from, to, Counted(visit));
  }
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const Visitor& visit) const override {
    return rows.ScanBack(column, from, to, Counted(visit));
  }

  MemoryDisk rows;

 private:
  static Visitor Counted(const Visitor& visit) {
    ++WorkDone().rows_read;
    return [&visit](const Entry& entry) {
      ++WorkDone().rows_read;
      return visit(entry);
    };
  }
};

struct DeafSubscriber final : redis::Subscriber {
  std::uint64_t id() const override { return 1; }
  void Hear(const redis::Heard&) override {}
};

redis::Database DatabaseOf(const std::string& space, bool is_home) {
  redis::Database database{
      .space = space, .placement = 1, .allows_flush = true, .partition_bits = 4};
  database.is_linearizable = database.is_home = is_home;
  return database;
}

Bytes RespOf(const std::string& pipeline) {
  Bytes resp;
  for (const std::string& command : Split(pipeline, ';')) {
    std::vector<std::string> words = Split(command, ' ');
    resp += '*' + std::to_string(words.size()) + "\r\n";
    for (std::string& word : words) {
      std::ranges::replace(word, '~', ' ');
      resp += '$' + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    }
  }
  return resp;
}

}  // namespace

std::vector<std::string> Split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = std::min(text.find(separator, from), text.size());
    if (end != from) parts.push_back(text.substr(from, end - from));
    from = end + 1;
  }
  return parts;
}

std::string TopologyText() {
  return R"(system: cost
partitions: 16
regions:
  here:
    id: 1
    nodes:
      n1: {id: 1, rack: a, host: 127.0.0.1, http: 7601, ring: 7611, client: 7621, redis: 7631}
placements:
  here: {id: 1, replicas: {here: 1}}
namespaces:
  default: {id: 1, placement: here, policy: lww, allow_flush: true, changes: 1m}
  small: {id: 2, placement: here, policy: lww, allow_flush: true}
)";
}

std::string HomeTopologyText() {
  const std::string text = TopologyText();
  return text.substr(0, text.find("placements:")) + R"(placements:
  here: {id: 1, replicas: {here: 1}, home: here}
namespaces:
  default: {id: 1, placement: here, database: 0}
  small: {id: 2, placement: here, database: 1}
)";
}

class MeteredNode::Parts {
 public:
  explicit Parts(bool is_home) {
    node::RingNodeOptions options;
    options.topology = std::get<topology::Topology>(
        topology::ParseTopology(is_home ? HomeTopologyText() : TopologyText()));
    options.topology.epoch = {1};
    options.self = kSelf;
    options.sweeps.folds.id_seconds = 60;  // These two shorten the wait for compaction.
    options.sweeps.rest = std::chrono::seconds(20);
    options.interpreter = redis::ProgramInterpreter(redis::StoppedClock);
    node_ = std::make_unique<node::RingNode>(std::move(options), disk, signer_, log_);
    node_->Start(now);
    around_.databases = [is_home] {
      return std::vector<redis::Database>{DatabaseOf("default", is_home),
                                          DatabaseOf("small", is_home)};
    };
    around_.clients = [this] { return std::vector<redis::Client>{conversation->client()}; };
    around_.is_cluster = [is_home] { return !is_home; };
    around_.scripts = &scripts_;
    around_.places = &places_;
    around_.subscriptions = &subscriptions_;
    around_.node = "n1";
    activity_.slow_from = Duration(-1);  // What is slow depends on the machine.
    around_.activity = &activity_.loops.emplace_back(activity_);
  }

  void Reconnect() {
    redis::Client client;
    client.id = subscriber_.id();
    client.since = now.monotonic;
    client.subscriber = &subscriber_;
    conversation.reset();
    conversation = std::make_unique<redis::Conversation>(around_, client, redis::RespLimits{});
  }
  void SetSentinelPort(bool is_sentinel) { around_.is_sentinel = is_sentinel; }

  // The clock moves only if the answers need it to, so that background work is not counted.
  std::vector<Bytes> Answer(const std::vector<std::shared_ptr<api::Exchange>>& commands) {
    for (std::size_t i = 0; i < commands.size(); ++i) node_->Serve(now, {{i + 1}, {}, commands[i]});
    EndTurns();
    const Instant deadline = now.monotonic + std::chrono::minutes(1);
    while (answers_.size() < commands.size()) MERIDIAN_CHECK(TickBefore(deadline));
    std::vector<Bytes> bodies(commands.size());
    for (auto& [tag, answer] : std::exchange(answers_, {})) bodies[tag - 1] = std::move(answer);
    return bodies;
  }

  // Runs the node's next timers. If they are not due before the limit, the clock moves there.
  bool TickBefore(Instant limit) {
    const Instant next = std::clamp(node_->NextDeadline(), now.monotonic, limit);
    now.wall += next - now.monotonic;
    now.monotonic = next;
    node_->Tick(now);
    EndTurns();
    return next < limit;
  }

  Moment now = test::At(std::chrono::seconds(1));
  CountingDisk disk;

 private:
  static constexpr ProcessId kSelf{{1}, Role::kNode, 1};
  static constexpr RequestTag kOfNotices{UINT64_MAX};

  void EndTurns() {
    for (bool goes_on = true; goes_on;) {
      Output output = node_->TakeOutput();
      goes_on =
          !output.messages.empty() || !output.writes.writes.empty() || !output.notices.empty();
      WorkDone().rows_written += output.writes.writes.size();
      disk.rows.Apply(output.writes);
      if (output.writes.id != BatchId{}) node_->Durable(now, output.writes.id);
      for (const Notice& notice : output.notices) {
        node_->Serve(
            now,
            {kOfNotices, api::EncodeCommand(api::AnswerNotice{notice.id, AnswerTo(notice.body)})});
      }
      for (meridian::Answer& answer : output.replies) {
        if (answer.tag != kOfNotices) answers_[answer.tag.value] = std::move(answer.body);
      }
      for (Outgoing& outgoing : output.messages) node_->Receive(now, std::move(outgoing.message));
    }
  }

  Bytes AnswerTo(const Bytes& notice) {
    if (const auto place = places_.AnswerTo(notice)) return *place;
    return Encode(redis::Find(subscriptions_, OrStop(Decode<redis::Question>(notice))));
  }

  test::PlainSigner signer_;
  test::MemoryLog log_;
  std::unique_ptr<node::RingNode> node_;
  std::map<std::uint64_t, Bytes> answers_;
  redis::ScriptCache scripts_;
  redis::ScanPlaces places_{now.wall};
  redis::Subscriptions subscriptions_;
  io::SharedByteBudget monitor_bytes_{0};
  io::redis::NodeActivity activity_{monitor_bytes_, 0};
  DeafSubscriber subscriber_;
  redis::Surroundings around_;

 public:
  std::unique_ptr<redis::Conversation> conversation;  // It refers to the members above.
};

MeteredNode::MeteredNode(bool is_home) : parts_(std::make_unique<Parts>(is_home)) {
  Pass(std::chrono::seconds(2));
  Reconnect();
}

MeteredNode::~MeteredNode() = default;

void MeteredNode::Reconnect() {
  parts_->Reconnect();
}

Bytes MeteredNode::Redis(const std::string& pipeline) {
  redis::Conversation& conversation = *parts_->conversation;
  parts_->SetSentinelPort(pipeline.starts_with("SENTINEL"));
  conversation.Receive(parts_->now, RespOf(pipeline));
  Bytes replies = conversation.TakeReplies();
  for (auto requests = conversation.TakeRequests(); !requests.empty();
       requests = conversation.TakeRequests()) {
    std::vector<std::shared_ptr<api::Exchange>> commands;
    commands.reserve(requests.size());
    for (auto& request : requests) commands.push_back(std::move(request.exchange));
    const std::vector<Bytes> answers = parts_->Answer(commands);
    for (std::size_t i = 0; i < requests.size(); ++i) {
      conversation.OnAnswer(parts_->now, requests[i].call, requests[i].place, answers[i]);
    }
    replies += conversation.TakeReplies();
    for (const api::SettlePops& pops : conversation.TakeDelivered()) {
      parts_->Answer({api::ExchangeOf(pops)});
    }
  }
  MERIDIAN_CHECK(!conversation.IsBusy());
  return replies;
}

MeteredNode::HttpResult MeteredNode::Http(const std::string& request) {
  const std::size_t target = request.find(' ') + 1;
  const std::size_t end = std::min(request.find(' ', target), request.size());
  io::HttpRequest http(boost::beast::http::string_to_verb(request.substr(0, target - 1)),
                       request.substr(target, end - target), 11);
  if (end < request.size()) http.body() = request.substr(end + 1);
  io::TakeErrand(http);  // There is no other process, so this one is meant.
  const auto routed = io::RouteRequest(std::move(http), 60'000);
  const auto result = [](const io::HttpResponse& response) {
    return HttpResult{response.result_int(), response.body()};
  };
  if (const auto* const refusal = std::get_if<io::HttpResponse>(&routed)) return result(*refusal);
  const auto& [command, shape] = std::get<io::Route>(routed);
  const auto exchange = api::ExchangeOf(command);
  api::ClientAnswer answer = OrStop(api::TakeAnswer(*exchange, parts_->Answer({exchange}).front()));
  if (shape.page == io::Page::kKey) return result(io::KeyResponse(shape, std::move(answer)));
  if (shape.page == io::Page::kTypes) return result(io::TypeResponse(shape, std::move(answer)));
  return {static_cast<unsigned>(api::HttpStatusOf(answer.status)), answer.message};
}

void MeteredNode::Pass(Duration time) {
  const Instant end = parts_->now.monotonic + time;
  while (parts_->TickBefore(end)) {
  }
}

std::uint64_t MeteredNode::NowSeconds() const {
  return EpochMilliseconds(parts_->now.wall) / 1000;
}

const MemoryDisk& MeteredNode::disk() const {
  return parts_->disk.rows;
}

}  // namespace meridian::cost
