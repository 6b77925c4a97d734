// Written schedules for nodes that have several shards.

#include <gmock/gmock.h>

#include <array>
#include <deque>
#include <nlohmann/json.hpp>

#include "api/client_layout.h"
#include "api/metrics.h"
#include "api/pages.h"
#include "support/redis_talk.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

constexpr ProcessId kShardedNode{{1}, Role::kNode, 1};

// The home is in the last of four shards.
ClusterOptions RegionWithShards(std::uint32_t shards, std::uint32_t nodes = 3) {
  ClusterOptions options;
  options.topology = MakeTopology({.nodes = nodes,
                                   .pair_n = nodes,
                                   .partition_bits = 5,
                                   .regions = 1,
                                   .n = nodes,
                                   .shards = shards});
  options.topology.namespaces[1].changes_s = 3600;
  AddHome(options.topology, {1});
  return options;
}

api::ClientAnswer AskAllShards(Scenario& s, ProcessId node, const api::Command& command) {
  const auto body = std::make_shared<Bytes>();
  s.cluster().Route(node, api::ExchangeOf(command),
                    [body](Bytes told) { *body = std::move(told); });
  s.RunFor(std::chrono::milliseconds(20));
  return *api::DecodeAnswer(*body);
}

void ChangeShards(Scenario& s, std::uint32_t shards) {
  topology::Topology next = s.cluster().ring({1}).topology();
  ++next.epoch.value;
  next.regions[0].shards = shards;
  const api::ClientAnswer answer = s.Apply(kShardedNode, next);
  ASSERT_EQ(answer.status, api::Status::kOk) << answer.message;
}

bool HaveShardsSettled(Scenario& s) {
  const api::ClientAnswer page = AskAllShards(s, kShardedNode, api::GetTopology{});
  return nlohmann::json::parse(page.values.at(0)).at("complete");
}

struct CommandMessages {
  int between_nodes = 0;
  int between_shards = 0;
  int for_clocks = 0;  // These are among those between nodes.
};

// What the nodes would have sent anyway, such as gossip, has other types.
CommandMessages MessagesOfScatteredCommands(std::uint32_t shards, std::size_t clients = 1) {
  Scenario s(RegionWithShards(shards));
  std::array<std::deque<RedisTalk>, 3> talks;
  for (std::uint32_t node = 0; node < 3; ++node) {
    while (talks.at(node).size() < clients)
      talks.at(node).emplace_back(s, Scenario::Node(1, node + 1));
  }
  s.RunFor(seconds(2));
  CommandMessages count;
  const auto all_say = [&](std::size_t turn, RedisWords words, const std::string& reply) {
    std::deque<RedisTalk>& of_node = talks.at(turn % 3);
    for (std::size_t client = 0; client < clients; ++client) {
      words[1] = "key" + std::to_string((turn / 3 * clients) + client);
      of_node[client].Begin({words});
    }
    for (RedisTalk& talk : of_node) EXPECT_THAT(talk.Await(), testing::ElementsAre(reply));
  };
  const auto run = [&] {
    for (std::size_t turn = 0; turn < 960 / clients; ++turn) {
      all_say(turn, {"SET", "", "v"}, "OK");
      all_say(turn, {"GET", ""}, "v");
    }
  };
  run();
  const std::function<void(const Message&)> note = [&](const Message& message) {
    if (const auto bundle = UnpackIf<local::Bundle>(message.body)) {
      for (const Bytes& body : bundle->bodies) note({message.from, message.to, body});
    } else if (ThreeReplicas::Is<local::Forward, local::Forwarded, local::ForwardGroup,
                                 local::ForwardedGroup, local::VoteCall, local::BarrierCall,
                                 local::Decided>(message)) {
      const bool is_same =
          ShardOfMember({message.from.number}) == ShardOfMember({message.to.number});
      ++(is_same ? count.between_nodes : count.between_shards);
      const auto forward = UnpackIf<local::Forward>(message.body);
      if (forward && forward->request == api::EncodeCommand(api::GetClock{})) count.for_clocks += 2;
    }
  };
  s.cluster().network().SetRewrite([&](const Message& message) {
    note(message);
    return message.body;
  });
  run();
  return count;
}

// Each key is used at all three nodes, so it does not matter which one leads its partition. A write
// to a peer that has been quiet first asks for its clock, and a lone client leaves eight shards
// quiet more often than one.
TEST(ShardsTest, ShardsAddNoMessagesToACommandButQuestionsForClocks) {
  const CommandMessages one = MessagesOfScatteredCommands(1);
  const CommandMessages eight = MessagesOfScatteredCommands(8);
  EXPECT_GT(one.between_nodes, 4000);
  EXPECT_LE(eight.between_nodes - eight.for_clocks, one.between_nodes - one.for_clocks);
  EXPECT_LT(eight.for_clocks, eight.between_nodes / 50);
  EXPECT_EQ(eight.between_shards, 0);
}

// The same commands come from eight clients, so each shard is as busy as the only one was.
TEST(ShardsTest, EightShardsWithEightClientsSendNoMoreThanOneWithOne) {
  const CommandMessages eight = MessagesOfScatteredCommands(8, 8);
  EXPECT_GT(eight.between_nodes, 2000);
  EXPECT_LE(eight.between_nodes, MessagesOfScatteredCommands(1).between_nodes);
}

class ChangeOfShardsTest : public testing::TestWithParam<std::uint32_t> {};

TEST_P(ChangeOfShardsTest, NoCommandFailsAndNoCountIsLost) {
  Scenario s(RegionWithShards(1, GetParam()));
  RedisTalk merged(s, kShardedNode);
  RedisTalk home(s, kShardedNode, {.spaces = {"jobs"}});
  std::vector<RedisWords> counts;
  counts.reserve(16);
  for (int key = 0; key < 16; ++key) counts.push_back({"INCR", "n" + std::to_string(key)});
  int rounds = 0;
  for (const std::uint32_t shards : {4U, 3U, 1U, 2U}) {
    ChangeShards(s, shards);
    const Instant deadline = s.now() + seconds(60);
    do {
      const std::string wanted = std::to_string(++rounds);
      ASSERT_THAT(merged.Send(counts), testing::Each(wanted)) << shards;
      ASSERT_EQ(home.Say("INCR n"), wanted) << shards;
      ASSERT_EQ(AskAllShards(s, kShardedNode, api::GetReadiness{}).message, "") << shards;
      ASSERT_LT(s.now(), deadline);
    } while (!HaveShardsSettled(s));
  }
  EXPECT_EQ(merged.Say("DBSIZE"), "16");
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_EQ(s.Violated(), "");
}

INSTANTIATE_TEST_SUITE_P(Nodes, ChangeOfShardsTest, testing::Values(1U, 3U));

// Each node has a client whose writes are under way at almost any moment. Turns of uneven length
// let the views reach the sequencers at different times.
class HandoverTest : public testing::Test {
 protected:
  struct CountingClient {
    RedisTalk talk;
    std::vector<RedisWords> counts{};
    int rounds = 0;
  };

  HandoverTest() {
    for (std::uint32_t node = 1; node <= 3; ++node) {
      clients_.push_back({RedisTalk(s_, Scenario::Node(1, node))});
      for (std::uint32_t key = 0; key < 16; ++key)
        clients_.back().counts.push_back({"INCR", std::to_string(node * 100 + key)});
    }
  }

  // Returns once all members have the stable view of the second epoch, and all writes have ended.
  void CountThroughChange() {
    const auto is_through = [&](ProcessId member) {
      const topology::Ring& ring = s_.cluster().ring_node(member).ring();
      return ring.topology().epoch == Epoch{2} && ring.stage() == topology::Stage::kStable;
    };
    const Instant deadline = s_.now() + seconds(10);
    while (!HasFailure() && !std::ranges::all_of(s_.cluster().nodes(), is_through)) {
      for (const ProcessId member : s_.cluster().nodes()) s_.Slow(member, kLongestTurn);
      for (CountingClient& client : clients_) GoOn(client);
      s_.RunFor(std::chrono::milliseconds(1));
      ASSERT_LT(s_.now(), deadline);
    }
    for (CountingClient& client : clients_) {
      EXPECT_THAT(client.talk.Await(), testing::Each(std::to_string(client.rounds)));
      EXPECT_GT(client.rounds, 5);
    }
  }

  static void GoOn(CountingClient& client) {
    if (client.talk.IsWaiting()) return;
    EXPECT_THAT(client.talk.Await(), testing::Each(std::to_string(client.rounds++)));
    client.talk.Begin(client.counts);
  }

  static constexpr Duration kLongestTurn = std::chrono::milliseconds(8);
  Scenario s_{RegionWithShards(1)};
  std::deque<CountingClient> clients_;
};

TEST_F(HandoverTest, NoWriteEndsInDoubtWhenItsPartitionChangesItsShard) {
  ChangeShards(s_, 4);
  CountThroughChange();
}

TEST_F(HandoverTest, NoWriteEndsInDoubtWhenItsPartitionGoesToNewNodes) {
  topology::Topology next = s_.topology();
  ++next.epoch.value;
  next.regions[0].nodes = RegionWithShards(1, 9).topology.regions[0].nodes;
  for (std::uint32_t node = 4; node <= 9; ++node) s_.Join(Scenario::Node(1, node), next);
  ASSERT_EQ(s_.Apply(kShardedNode, next).message, "");
  CountThroughChange();
}

TEST(ShardsTest, ABlockedClientOutlastsItsShard) {
  Scenario s(RegionWithShards(4));
  RedisTalk worker(s, kShardedNode, {.patience = seconds(100), .spaces = {"jobs"}});
  worker.Begin({{"BLPOP", "queue", "0"}});
  ChangeShards(s, 1);
  s.RunFor(seconds(20));
  ASSERT_TRUE(HaveShardsSettled(s));
  EXPECT_EQ(RedisTalk(s, Scenario::Node(1, 2), {.spaces = {"jobs"}}).Say("RPUSH queue job"), "1");
  EXPECT_THAT(worker.Await(), testing::ElementsAre("queue job"));
  s.RunFor(seconds(90));
  EXPECT_EQ(worker.Say("LLEN queue"), "0");
}

// After the second change, neither the present topology nor the former one has the shard.
TEST(ShardsTest, ARequestToADistantHomeOutlastsItsShardByTwoChanges) {
  ClusterOptions options;
  options.topology =
      MakeTopology({.nodes = 3, .partition_bits = 5, .regions = 2, .n = 3, .shards = 4});
  AddHome(options.topology, {2});
  Scenario s(options);
  RedisTalk talk(s, kShardedNode, {.patience = seconds(100), .spaces = {"jobs"}});
  ASSERT_EQ(talk.Say("INCR n"), "1");
  s.CutRegions(1, 2);
  talk.Begin({{"INCR", "n"}});
  for (int change = 0; change < 2; ++change) {
    ChangeShards(s, 1);
    s.RunFor(seconds(6));
  }
  ASSERT_EQ(s.cluster().ring_node(kShardedNode).ring().running_shards(), 1U);
  s.Heal();
  EXPECT_THAT(talk.Await(), testing::ElementsAre("2"));
}

TEST(ShardsTest, OperatorsAndClientLibrariesSeeOnlyNodes) {
  Scenario s(RegionWithShards(4));
  s.Crash(Scenario::Node(1, 3));
  s.RunFor(seconds(20));
  const auto status =
      nlohmann::json::parse(AskAllShards(s, kShardedNode, api::GetStatus{}).values.at(0));
  EXPECT_EQ(status.at("name"), "r1-1");
  EXPECT_EQ(status.at("partitions"), 3 * 32);
  EXPECT_EQ(status.at("serves"), true);
  EXPECT_EQ(status.at("peers").size(), 2U);
  EXPECT_EQ(status.at("peers").at("r1-3").at("state"), "down");
  const api::ClientAnswer layout = AskAllShards(s, kShardedNode, api::GetLayout{});
  EXPECT_TRUE(api::DecodeClientLayout(layout.values.at(0), {1}));
  s.Crash(Scenario::Node(1, 2));
  s.RunFor(seconds(20));
  EXPECT_THAT(AskAllShards(s, kShardedNode, api::GetReadiness{}).message,
              testing::EndsWith("not serving: r1-2, r1-3"));
}

TEST(ShardsTest, ANodeThatHearsOnlyItsOwnShardsSaysSo) {
  Scenario s(RegionWithShards(4));
  for (const ProcessId own : s.cluster().ShardsOf(kShardedNode)) {
    for (const ProcessId other : s.cluster().nodes()) {
      if (ShardProcess(other, 0) != kShardedNode) s.Cut(other, own);
    }
  }
  s.RunFor(seconds(20));
  EXPECT_THAT(AskAllShards(s, kShardedNode, api::GetStatus{}).values.at(0),
              testing::HasSubstr("r1-1 hears no other node of its region"));
  RedisTalk talk(s, Scenario::Node(1, 2));
  for (int key = 0; key < 16; ++key) EXPECT_EQ(talk.Say("INCR n" + std::to_string(key)), "1");
}

TEST(ShardsTest, TheFeedGoesOnWhileAllShardsOfOneNodeAreDown) {
  Scenario s(RegionWithShards(4));
  const auto page_after = [&](const Bytes& after) {
    const api::ClientAnswer answer = s.Ask(kShardedNode, api::ReadChanges{"last", after, true});
    EXPECT_EQ(answer.status, api::Status::kOk) << answer.message;
    return *Decode<api::ChangePage>(answer.values.at(0));
  };
  const Bytes start = page_after({}).next;
  s.Crash(Scenario::Node(1, 3));
  s.RunFor(seconds(20));
  EXPECT_THAT(page_after(start).rows, testing::IsEmpty());
  ASSERT_EQ(s.Put(kShardedNode, "key", "v", {.space = "last"}).status, api::Status::kOk);
  EXPECT_THAT(page_after(start).rows, testing::Not(testing::IsEmpty()));
}

class LowerNumberOfShardsTest : public testing::Test {
 protected:
  void Change(
      std::uint32_t shards, const std::function<void()>& meanwhile = [] {}) {
    ChangeShards(s_, shards);
    for (int round = 0; round < 3000 && !HaveShardsSettled(s_); ++round) meanwhile();
    ASSERT_TRUE(HaveShardsSettled(s_));
    meanwhile();
  }
  void Write() {
    for (int key = 0; key < 16; ++key) {
      ASSERT_EQ(s_.Put(kShardedNode, std::to_string(key), "v", {.space = "last"}).status,
                api::Status::kOk);
    }
  }
  // Returns the keys that have changed since the cursor, and moves it on.
  std::set<Bytes> Follow(Bytes& cursor) {
    const api::ClientAnswer answer = s_.Ask(kShardedNode, api::ReadChanges{"last", cursor, true});
    EXPECT_EQ(answer.message, "");
    if (answer.status != api::Status::kOk) return {};
    const api::ChangePage page = *Decode<api::ChangePage>(answer.values.at(0));
    cursor = page.next;
    std::set<Bytes> keys;
    for (const api::ChangedRow& row : page.rows) keys.insert(row.key);
    return keys;
  }

  Scenario s_{RegionWithShards(3)};
};

TEST_F(LowerNumberOfShardsTest, ReadersOfTheFeedOutlastTheNextChange) {
  Bytes steady;
  Bytes paused;
  Bytes late;
  Follow(steady);
  Follow(paused);
  Write();
  Change(2, [&] { Follow(steady); });
  EXPECT_EQ(Follow(paused).size(), 16U);
  Follow(late);
  Change(2);
  Write();
  for (Bytes* const cursor : {&steady, &paused, &late}) EXPECT_EQ(Follow(*cursor).size(), 16U);
}

TEST_F(LowerNumberOfShardsTest, NoCounterFalls) {
  RedisTalk talk(s_, kShardedNode);
  for (int key = 0; key < 32; ++key)
    ASSERT_EQ(talk.Say("SET k" + std::to_string(key) + " v"), "OK");
  std::map<std::pair<std::string, std::map<std::string, std::string>>, std::int64_t> counters;
  const auto scrape = [&] {
    const api::ClientAnswer answer = AskAllShards(s_, kShardedNode, api::GetMetrics{});
    const Result<api::MetricSet> set = api::DecodeMetrics(answer.values.at(0));
    for (const api::Metric& metric : set->metrics) {
      if (metric.name == "meridian_node_serves") {
        EXPECT_EQ(metric.value, 1);
      }
      if (metric.kind != api::MetricKind::kCounter) continue;
      const std::int64_t before =
          std::exchange(counters[{metric.name, metric.labels}], metric.value);
      EXPECT_GE(metric.value, before) << metric.name;
    }
  };
  scrape();
  Change(1, scrape);
  Change(1, scrape);
  EXPECT_GT(counters.size(), 20U);
}

// The copy of the third node lacks the writes, and its first shard has heard of them.
TEST(ShardsTest, ANearestReadInAnyShardShowsTheWritesBeforeAMessage) {
  Scenario s(RegionWithShards(4));
  const ProcessId behind = Scenario::Node(1, 3);
  RedisTalk writer(s, kShardedNode);
  RedisTalk reader(s, behind);
  ASSERT_EQ(reader.Say("MERIDIAN.READS nearest"), "OK");
  s.cluster().network().SetRewrite([&](const Message& message) {
    const bool is_of_rows = ThreeReplicas::Is<local::VoteCall, local::Decided, local::Replicate,
                                              local::CatchUpRows, local::Bundle>(message);
    return is_of_rows && ShardProcess(message.to, 0) == behind ? Bytes() : message.body;
  });
  int stale = 0;
  for (int number = 0; number < 24; ++number) {
    const std::string key = "key" + std::to_string(number);
    const topology::Ring& ring = s.cluster().ring({1});
    if (NodeOfMember(ring.ListOf(ring.PartitionOfToken({1}, TokenOf({2}, key)))->nodes[0]).value ==
        3)
      continue;
    ASSERT_EQ(writer.Say("SET " + key + " new"), "OK");
    stale += reader.Say("GET " + key) == "nil" ? 1 : 0;
    ASSERT_EQ(writer.Say("PUBLISH news changed"), "0");
    EXPECT_EQ(reader.Say("GET " + key), "new") << key;
  }
  EXPECT_GE(stale, 4);
}

TEST(ShardsTest, AnUpgradeIsFinalizedBeforeNodesGetShards) {
  Scenario s({.partition_bits = 4, .regions = 1}, 5, Plant::kNothing, Origin::kFormat5);
  s.UpgradeAll();
  s.RunFor(seconds(5));
  topology::Topology next = s.topology();
  next.epoch = {2};
  next.regions[0].shards = 2;
  EXPECT_THAT(s.Apply(kShardedNode, next).message, testing::HasSubstr("`shards` needs format 6"));
}

}  // namespace
}  // namespace meridian::sim
