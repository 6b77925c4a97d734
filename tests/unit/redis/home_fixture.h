// Clients of Redis in conversations with a whole node that is a home, without sockets.
//
//     EXPECT_EQ(Say("RPUSH q a"), Number(1));
//     HomeClient& worker = Connect();
//     worker.Say("BLPOP other 0");          returns nothing, for it blocks
//     Say("RPUSH other b");
//     worker.Replies()                      the job
//
// Databases 0 and 1 are in the home, and 1 has keyspace notifications. Database 2 has no home.

#pragma once

#include <deque>
#include <map>

#include "api/home_program.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {

class HomeFixture;

class HomeClient {
 public:
  HomeClient(HomeFixture& fixture, const Surroundings& around, std::uint64_t id);

  // Sends lines as they are typed, and returns the replies that come without time passing.
  Bytes Say(const Bytes& lines);
  Bytes Send(ByteView bytes);
  // Returns the replies since the last call, and tells the node that they were delivered.
  Bytes Replies();
  // The connection ends, with whatever it has not read.
  void Close();
  bool is_closed() const { return is_closed_; }

  Listener listener;
  Conversation conversation;

 private:
  HomeFixture& fixture_;
  bool is_closed_ = false;
};

class HomeFixture : public testing::Test {
 public:
  static constexpr PlacementId kHome{2};

  explicit HomeFixture(CommandLimits limits = {}) {
    around.limits = [limits] { return limits; };
    around.databases = [] {
      return std::vector<Database>{{.space = "jobs",
                                    .placement = 2,
                                    .is_linearizable = true,
                                    .allows_flush = true,
                                    .is_home = true},
                                   {.space = "events",
                                    .placement = 2,
                                    .is_linearizable = true,
                                    .allows_flush = true,
                                    .is_home = true,
                                    .keyspace_events = "KEAn"},
                                   {.space = "last", .placement = 1}};
    };
    around.scripts = &scripts_;
    around.subscriptions = &subscriptions_;
    node::RingNodeOptions options;
    options.topology = test::TopologyOfOne();
    options.topology.placements.push_back(
        {.id = kHome, .name = "queues", .replicas = {{test::kUs, 1}}, .home = test::kUs});
    for (const char* const name : {"jobs", "events"}) {
      topology::Namespace space{
          .id = {static_cast<std::uint16_t>(options.topology.namespaces.size() + 1)},
          .name = name,
          .placement = kHome,
          .policy = topology::Policy::kLww};
      space.database = space.name == "jobs" ? 0 : 1;
      space.linearizable = space.allow_flush = true;
      space.keyspace_events = space.name == "jobs" ? "" : "KEAn";
      options.topology.namespaces.push_back(space);
    }
    options.topology.limits = {static_cast<std::uint32_t>(limits.key_bytes),
                               static_cast<std::uint32_t>(limits.value_bytes)};
    options.memory_bytes = CommandLimits::BudgetFor(limits.growth);
    options.self = test::Node(1);
    options.interpreter = ProgramInterpreter(StoppedClock);
    node_ = std::make_unique<node::RingNode>(std::move(options), disk, signer_, log_);
    node_->Start(now_);
    Pass(std::chrono::seconds(2));
    Connect();
  }

  HomeClient& Connect() { return clients_.emplace_back(*this, around, clients_.size() + 1); }
  HomeClient& client() { return clients_.front(); }
  Bytes Say(const Bytes& lines) { return client().Say(lines); }
  Bytes SayWords(const std::vector<Bytes>& words) { return client().Send(Texts(words)); }
  Moment now() const { return now_; }

  // Lets time pass, in steps of at most 100 ms.
  void Pass(Duration time) {
    for (const Instant end = now_.monotonic + time; now_.monotonic < end;) {
      const Duration step =
          std::min<Duration>(end - now_.monotonic, std::chrono::milliseconds(100));
      now_.monotonic += step;
      now_.wall += step;
      node_->Tick(now_);
      Settle();
    }
  }
  void Tell(const api::Command& command) { node_->Serve(now_, {{0}, api::EncodeCommand(command)}); }
  // Runs the node and the conversations until nothing follows any more.
  void Settle() {
    for (bool goes_on = true; goes_on;) {
      goes_on = false;
      for (HomeClient& one : clients_) goes_on |= SendRequestsOf(one);
      goes_on |= Turn();
    }
  }

  // Hands the requests of a client to the node, and returns whether there were any.
  bool SendRequestsOf(HomeClient& one) {
    if (one.is_closed()) return false;
    std::vector<Conversation::Request> taken = one.conversation.TakeRequests();
    for (Conversation::Request& request : taken) {
      request_bytes += request.exchange->command_bytes;
      node_->Serve(now_, {{++requests}, {}, request.exchange});
      asked_.emplace(requests, Asked{&one, std::move(request)});
    }
    return !taken.empty();
  }

  // Returns how many rows of the home hold a value.
  std::size_t CountRows() const {
    std::size_t rows = 0;
    const auto count = [&](const Entry& entry) {
      const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
      if (row && !row->versions.empty() && row->versions.front().value) ++rows;
      return true;
    };
    EXPECT_TRUE(disk.Scan(Column::kData, Bytes("\0\2", 2), Bytes("\0\3", 2), count));
    return rows;
  }

  MemoryDisk disk;
  Surroundings around;
  std::size_t requests = 0;  // The conversations have sent so many to the node.
  std::size_t request_bytes = 0;
  std::size_t bytes_written = 0;
  std::size_t rows_written = 0;  // This counts writes and erasures of data rows.

 private:
  struct Asked {
    HomeClient* client;
    Conversation::Request request;
  };

  bool Turn() {
    Output output = node_->TakeOutput();
    disk.Apply(output.writes);
    for (const Write& write : output.writes.writes) {
      if (write.column != Column::kData) continue;
      ++rows_written;
      bytes_written += write.value ? write.value->size() : 0;
    }
    if (output.writes.id.value != 0) node_->Durable(now_, output.writes.id);
    for (const Notice& notice : output.notices) {
      Tell(api::AnswerNotice{notice.id,
                             Encode(Find(subscriptions_, *Decode<Question>(notice.body)))});
    }
    for (const meridian::Answer& answer : output.replies) {
      const auto asked = asked_.extract(answer.tag.value);
      if (asked.empty()) continue;
      const auto& [one, request] = asked.mapped();
      if (!one->is_closed()) {
        one->conversation.OnAnswer(now_, request.call, request.place, answer.body);
      } else if (const auto owed = api::HomeNoteIn(*api::DecodeAnswer(answer.body)).owed;
                 owed != 0) {
        Tell(api::SettlePops{owed, false});
      }
    }
    for (Outgoing& outgoing : output.messages) {
      if (outgoing.message.to == test::Node(1)) node_->Receive(now_, std::move(outgoing.message));
    }
    return !output.writes.writes.empty() || !output.notices.empty() || !output.replies.empty() ||
           !output.messages.empty();
  }

  Moment now_ = test::At(std::chrono::seconds(1));
  test::PlainSigner signer_;
  test::MemoryLog log_;
  ScriptCache scripts_;
  Subscriptions subscriptions_;
  std::unique_ptr<node::RingNode> node_;
  std::deque<HomeClient> clients_;
  std::map<std::uint64_t, Asked> asked_;
};

inline HomeClient::HomeClient(HomeFixture& fixture, const Surroundings& around, std::uint64_t id)
    : listener(id),
      conversation(around, {.id = id, .subscriber = &listener}, {}),
      fixture_(fixture) {}

inline Bytes HomeClient::Say(const Bytes& lines) {
  return Send(lines + "\r\n");
}

inline Bytes HomeClient::Send(ByteView bytes) {
  conversation.Receive(fixture_.now(), bytes);
  fixture_.Settle();
  return Replies();
}

inline Bytes HomeClient::Replies() {
  Bytes replies = conversation.TakeReplies();
  for (const api::SettlePops& pops : conversation.TakeDelivered()) fixture_.Tell(pops);
  return replies;
}

inline void HomeClient::Close() {
  is_closed_ = true;
  for (const api::SettlePops& pops : conversation.TakeUndelivered()) fixture_.Tell(pops);
}

}  // namespace meridian::redis
