#include "sim/pubsub_workload.h"

#include <string>
#include <utility>

#include "api/notices.h"
#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

constexpr std::size_t kWritesOfAMessage = 4;
constexpr Duration kBetweenPublishingMost = std::chrono::milliseconds(800);
constexpr Duration kRowDelayedMost = std::chrono::seconds(14);

Bytes KeyOfInvalidated(std::size_t write) {
  return "page:" + std::to_string(write);
}

Bytes ValueOfInvalidated(std::size_t write) {
  return "<content " + std::to_string(write) + '>';
}

}  // namespace

std::shared_ptr<RedisConnection> PubSubWorkload::Connect(ProcessId node,
                                                         std::function<void()> on_fallback) {
  return std::make_shared<RedisConnection>(
      cluster_, node,
      RedisConnectionOptions{.on_fallback = std::move(on_fallback),
                             .has_usual_room = true,
                             .spaces = {"last", "jobs"}});
}

void PubSubWorkload::Start() {
  for (const ProcessId node : cluster_.nodes()) {
    cluster_.at(node).WatchNotices([this, node](const Notice& notice) { OnNotice(node, notice); });
    Act(node);
  }
}

void PubSubWorkload::Act(ProcessId node) {
  if (is_stopped_) return;
  if (HasSequencers(cluster_, node)) {
    WriteAndPublish(node);
    if (random_.OneIn(2)) ChangeSubscribers(node);
  }
  cluster_.queue().After(DrawBetween(random_, {}, kBetweenPublishingMost),
                         [this, node] { Act(node); });
}

Bytes PubSubWorkload::AddMessage(ProcessId node, std::size_t database) {
  const Publisher& publisher = publishers_.at(node);
  messages_.push_back({node, publisher.number, database, publisher.writes});
  return std::to_string(messages_.size() - 1);
}

void PubSubWorkload::WriteAndPublish(ProcessId node) {
  Publisher& publisher = publishers_[node];
  if (!publisher.connection || publisher.connection->IsBroken())
    publisher = {Connect(node), ++connections_};
  if (publisher.connection->IsWaiting()) return;
  const std::size_t write = writes_.size();
  std::size_t database = random_.OneIn(4) ? 1 : 0;
  writes_.push_back({database});
  std::vector<RedisWords> commands{{"SELECT", std::to_string(database)}};
  const bool is_transaction = random_.OneIn(4);
  if (is_transaction) commands.push_back({"MULTI"});
  if (is_transaction || !random_.OneIn(3)) {
    commands.push_back({"SET", KeyOfInvalidated(write), ValueOfInvalidated(write)});
    if (publisher.writes.size() == kWritesOfAMessage)
      publisher.writes.erase(publisher.writes.begin());
    publisher.writes.push_back(write);
    if (database == 0 && !is_stopped_ && random_.OneIn(40)) {
      cluster_.Delay(ValueOfInvalidated(write),
                     cluster_.now() + DrawBetween(random_, {}, kRowDelayedMost));
    }
  }
  // This reply tells whether the write was made.
  std::size_t deciding = commands.size() - 1;
  if (!is_transaction && random_.OneIn(4))
    commands.push_back({"SELECT", std::to_string(database = 1 - database)});
  if (!is_transaction && random_.OneIn(3)) {
    commands.push_back({"EVAL", "return redis.call('publish', 'changed', ARGV[1])", "1", "other",
                        AddMessage(node, database)});
  }
  commands.push_back({"PUBLISH", "changed", AddMessage(node, database)});
  if (is_transaction) {
    deciding = commands.size();
    commands.push_back({"EXEC"});
  }
  publisher.connection->Send(commands, [=, this](std::size_t place, const Bytes& reply) {
    if (place == deciding)
      writes_[write].is_acknowledged = reply.starts_with(is_transaction ? "*2\r\n+OK" : "+OK");
  });
}

void PubSubWorkload::ChangeSubscribers(ProcessId node) {
  const Bytes channel = "room " + std::to_string(random_.Below(8));
  std::int64_t& count = subscribers_[{node, cluster_.at(node).starts()}][channel];
  const std::int64_t by = count != 0 && random_.OneIn(2) ? -count : 1;
  count += by;
  cluster_.Ask(node, api::ChangeSubscribers{{{{api::Topic::kChannel, channel, "last"}, by}}},
               [](const api::ClientAnswer&) {});
}

void PubSubWorkload::OnNotice(ProcessId node, const Notice& notice) {
  if (notice.id != api::kUnansweredNotice) {
    cluster_.Ask(node, api::AnswerNotice{notice.id, Encode(api::ChannelFinding{})},
                 [](const api::ClientAnswer&) {});
  }
  const Result<api::ChannelQuestion> question = Decode<api::ChannelQuestion>(notice.body);
  if (!question || !api::IsPublished(notice.body) || question->words[0] != "changed") return;
  const std::size_t number = std::stoull(question->words[1]);
  Published& message = messages_.at(number);
  message.heard_by.insert(node);
  const std::string what = ToString(node) + " hears message " + std::to_string(number);
  cluster_.trace().Add(cluster_.now(), what);
  const std::uint64_t start = cluster_.at(node).starts();
  // Simulated links may reorder what takes different ways, and what stays within a region.
  std::size_t& next = last_heard_[{node, start, message.connection, message.database}];
  if (std::exchange(next, number + 1) > number && node.region != message.node.region)
    violations_.Add("reordered: " + what + " again, or after a later one");
  cluster_.queue().After({}, [=, this] {
    if (cluster_.at(node).up() && cluster_.at(node).starts() == start) ReadAfter(node, number);
  });
}

// An ordered read may use any node of the region. One that has left the order proves nothing.
void PubSubWorkload::ReadAfter(ProcessId node, std::size_t message) {
  if (messages_[message].writes.empty()) return;
  const std::vector<std::size_t>& writes = messages_[message].writes;
  Read read{node, message, random_.OneIn(2) ? writes.back() : random_.Pick(writes),
            random_.OneIn(2)};
  const ProcessId other = random_.Pick(cluster_.nodes());
  if (!read.is_nearest && other.region == node.region && cluster_.at(other).up()) read.node = other;
  const auto has_fallen_back = std::make_shared<bool>();
  Connect(read.node, [has_fallen_back] { *has_fallen_back = true; })
      ->Send({{"MERIDIAN.READS", read.is_nearest ? "nearest" : "ordered"},
              {"SELECT", std::to_string(writes_[read.write].database)},
              {"GET", KeyOfInvalidated(read.write)}},
             [=, this](std::size_t place, const Bytes& reply) {
               if (place != 2 || !reply.starts_with('$') || *has_fallen_back) return;
               reads_.emplace_back(read).has_found = !reply.starts_with("$-");
             });
}

void PubSubWorkload::CheckCounts(ProcessId node) {
  Subscribers expected;
  for (const auto& [key, channels] : subscribers_) {
    const auto& [other, start] = key;
    const bool counts = other.region != node.region && start == cluster_.at(other).starts();
    for (const auto& [channel, count] : channels) expected[channel] += counts ? count : 0;
  }
  for (const auto& one : expected) {
    const Bytes wanted = ':' + std::to_string(one.second) + "\r\n";
    Connect(node)->Send({{"PUBSUB", "NUMSUB", one.first}},
                        [=, this](std::size_t, const Bytes& reply) {
                          if (reply.ends_with(wanted)) return;
                          violations_.Add("miscounted: " + ToString(node) + " says " +
                                          ReplyToString(reply) + ", not " + ReplyToString(wanted));
                        });
  }
}

void PubSubWorkload::Judge() {
  const std::size_t first_at_rest = messages_.size();
  for (const ProcessId node : cluster_.nodes()) {
    WriteAndPublish(node);
    CheckCounts(node);
  }
  cluster_.RunFor(std::chrono::seconds(5));
  for (std::size_t number = first_at_rest; number < messages_.size(); ++number) {
    if (messages_[number].heard_by.size() != cluster_.nodes().size())
      violations_.Add("unheard: message " + std::to_string(number) + " has not reached all nodes");
  }
  for (const Read& read : reads_) {
    if (!writes_[read.write].is_acknowledged) continue;
    const ProcessId origin = messages_[read.message].node;
    if (read.has_found && origin.region != read.node.region) ++confirmed_;
    if (read.has_found) continue;
    violations_.Add("overtaken: after message " + std::to_string(read.message) + " of " +
                    ToString(origin) + (read.is_nearest ? ", a nearest" : ", an ordered") +
                    " read at " + ToString(read.node) + " lacks " + KeyOfInvalidated(read.write) +
                    (writes_[read.write].database == 0 ? "" : " of the home"));
  }
}

}  // namespace meridian::sim
