// A region that starts on empty or restored disks refuses its clients until it has
// caught up, and nothing that it writes replaces what it has forgotten.

#include <gmock/gmock.h>

#include "sim/scenario.h"
#include "sim/world/redis_connection.h"
#include "support/three_replicas.h"
#include "topology/region_change.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

using api::Status;
using std::chrono::seconds;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class LoadingTest : public testing::Test {
 protected:
  explicit LoadingTest(const TopologyShape& shape = {3, 1, 1, 3, 4})
      : s_(shape, 5, Plant::kNothing, Origin::kNew) {}

  // The reply on one line, without its last line break.
  Bytes Say(ProcessId node, const RedisWords& words) {
    const auto reply = std::make_shared<Bytes>();
    const auto connection =
        std::make_shared<RedisConnection>(s_.cluster(), node, RedisConnectionOptions{});
    connection->Send({words}, [reply](std::size_t, const Bytes& told) { *reply = told; });
    for (int i = 0; i < 1000 && reply->empty(); ++i) s_.RunFor(std::chrono::milliseconds(10));
    const std::size_t begin =
        reply->starts_with('$') && *reply != "$-1\r\n" ? reply->find('\n') + 1 : 0;
    return reply->empty() ? "no reply" : reply->substr(begin, reply->size() - 2 - begin);
  }
  Bytes TakeLock(ProcessId node) { return Say(node, {"SET", "lock", "mine", "NX"}); }
  std::vector<ProcessId> NodesOf(std::uint16_t region) {
    std::vector<ProcessId> nodes = s_.cluster().nodes();
    std::erase_if(nodes, [&](ProcessId node) { return node.region.value != region; });
    return nodes;
  }
  template <class Change>
  void Restart(const std::vector<ProcessId>& nodes, const Change& change) {
    for (const ProcessId node : nodes) s_.Crash(node);
    for (const ProcessId node : nodes) change(node);
    for (const ProcessId node : nodes) s_.Restart(node);
  }
  void Wipe(const std::vector<ProcessId>& nodes) {
    Restart(nodes, [this](ProcessId node) { s_.LoseDisk(node); });
  }
  void Isolate() {
    for (const topology::Region& other : s_.topology().regions) {
      if (other.id.value != 1) s_.CutRegions(1, other.id.value);
    }
  }
  void Force() {
    for (const ProcessId node : NodesOf(1)) {
      ASSERT_EQ(s_.Ask(node, api::AdmitClients{}).status, Status::kOk);
    }
  }
  // Asks until the region serves, and returns that reply.
  Bytes OnceLoaded(const RedisWords& words, ProcessId node = kOne) {
    Bytes reply = Say(node, words);
    for (int i = 0; i < 600 && reply.starts_with('-'); ++i) {
      s_.RunFor(std::chrono::milliseconds(100));
      reply = Say(node, words);
    }
    return reply;
  }
  void HoldLockEverywhere() {
    ASSERT_EQ(TakeLock(kOne), "+OK");
    ASSERT_EQ(s_.RunUntilQuiet(), "");
  }
  Status RegionReadiness() { return s_.Ask(kOne, api::GetRegionReadiness{}).status; }

  static constexpr ProcessId kOne{{1}, Role::kNode, 1};
  Scenario s_;
};

TEST_F(LoadingTest, RegionsThatStartEmptyTogetherReleaseEachOther) {
  for (const ProcessId node : s_.cluster().nodes()) EXPECT_EQ(Say(node, {"PING"}), "+PONG");
  EXPECT_EQ(Say(kOne, {"ZADD", "board", "1", "ada"}), ":1");
}

TEST_F(LoadingTest, AWipedRegionDoesNotGiveAHeldLockAgainThoughItsGatewayHasSurvived) {
  HoldLockEverywhere();
  Wipe(NodesOf(1));
  EXPECT_THAT(Say(kOne, {"PING"}), StartsWith("-LOADING "));
  EXPECT_EQ(OnceLoaded({"SET", "lock", "yours", "NX"}), "$-1");
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_EQ(RegionReadiness(), Status::kOk);
}

TEST_F(LoadingTest, OneWipedNodeAsksNobodyToStartItsPeersOrToForceIt) {
  HoldLockEverywhere();
  Wipe({kOne});
  for (int i = 0; i < 300; ++i) {
    EXPECT_THAT(Say(kOne, {"PING"}), Not(testing::ContainsRegex("; start |--force")));
    s_.RunFor(std::chrono::milliseconds(10));
  }
  EXPECT_EQ(TakeLock(kOne), "$-1");
}

TEST_F(LoadingTest, AllRequestsAreRefusedAndSilentRegionsAreNamed) {
  HoldLockEverywhere();
  s_.Crash(Scenario::Gateway(3));
  Wipe(NodesOf(1));
  s_.RunFor(seconds(40));
  const auto names_the_way_out =
      AllOf(HasSubstr("waits to hear from r3;"), HasSubstr("`meridian region undrain --force r1`"));
  for (const RedisWords& words : std::vector<RedisWords>{{"PING"},
                                                         {"GET", "a"},
                                                         {"SET", "a", "1"},
                                                         {"MGET", "a", "b"},
                                                         {"SCAN", "0"},
                                                         {"DBSIZE"}}) {
    EXPECT_THAT(Say(kOne, words), AllOf(StartsWith("-LOADING "), names_the_way_out)) << words[0];
  }
  EXPECT_THAT(Say(kOne, {"INFO", "persistence"}), HasSubstr("loading:1"));
  EXPECT_EQ(Say(kOne, {"SELECT", "0"}), "+OK");
  api::WriteIf claim;
  claim.space = "last";
  claim.key = "claim";
  claim.value = "mine";
  const api::ClientAnswer refused = s_.Ask(kOne, claim);
  EXPECT_EQ(refused.status, Status::kUnavailable);
  EXPECT_THAT(refused.message, names_the_way_out);
  EXPECT_THAT(s_.Put(kOne, "milk", "2 litres").message, names_the_way_out);
  EXPECT_THAT(s_.Get(kOne, "milk").message, names_the_way_out);
  EXPECT_THAT(s_.Ask(kOne, api::GetReadiness{}).message, names_the_way_out);
  EXPECT_EQ(RegionReadiness(), Status::kUnavailable);
}

TEST_F(LoadingTest, ARegionThatIsAwayIsNotAwaited) {
  HoldLockEverywhere();
  s_.Crash(Scenario::Gateway(3));
  Wipe(NodesOf(2));
  s_.RunFor(seconds(20));
  EXPECT_THAT(Say(Scenario::Node(2, 1), {"PING"}), StartsWith("-LOADING "));
  ASSERT_EQ(s_.Apply(kOne, *WithAway(s_.topology(), "r3", true)).status, Status::kOk);
  EXPECT_EQ(OnceLoaded({"GET", "lock"}, Scenario::Node(2, 1)), "mine");
}

TEST_F(LoadingTest, ARestartDoesNotEndTheWaitAndDoesNotUndoForce) {
  Isolate();
  Wipe(NodesOf(1));
  s_.RunFor(seconds(5));
  Restart(NodesOf(1), [](ProcessId) {});
  s_.RunFor(seconds(30));
  EXPECT_THAT(TakeLock(kOne), StartsWith("-LOADING "));
  Force();
  EXPECT_EQ(TakeLock(kOne), "+OK");
  Restart(NodesOf(1), [](ProcessId) {});
  EXPECT_EQ(OnceLoaded({"GET", "lock"}), "mine");
}

TEST_F(LoadingTest, AForcedRegionAddsToTheCountsThatItHasForgotten) {
  const auto count = [this](const Bytes& by) {
    EXPECT_EQ(OnceLoaded({"INCRBY", "sold", by}), ':' + by);
    EXPECT_EQ(Say(kOne, {"HINCRBY", "stock", "milk", by}), ':' + by);
    EXPECT_EQ(Say(kOne, {"ZINCRBY", "board", by, "ada"}), by);
  };
  count("1000");
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  Isolate();
  Wipe(NodesOf(1));
  s_.RunFor(seconds(5));
  Force();
  count("1");
  s_.Heal();
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  for (std::uint16_t region = 1; region <= 3; ++region) {
    EXPECT_EQ(Say(Scenario::Node(region, 2), {"GET", "sold"}), "1001");
    EXPECT_EQ(Say(Scenario::Node(region, 2), {"HGET", "stock", "milk"}), "1001");
    EXPECT_EQ(Say(Scenario::Node(region, 2), {"ZSCORE", "board", "ada"}), "1001");
  }
}

TEST_F(LoadingTest, ARegionThatIsCutOffServesWithItsDisksButNotOneWithCopiesOfThem) {
  s_.RunFor(seconds(2));
  for (const ProcessId node : NodesOf(1)) s_.BackUp(node);
  HoldLockEverywhere();
  Isolate();
  Restart(NodesOf(1), [](ProcessId) {});
  EXPECT_EQ(OnceLoaded({"PING"}), "+PONG");
  Restart(NodesOf(1), [this](ProcessId node) {
    s_.RestoreDisk(node);
    s_.cluster().MarkCopied(node);
  });
  s_.RunFor(seconds(30));
  EXPECT_THAT(TakeLock(kOne), StartsWith("-LOADING "));
  s_.Heal();
  EXPECT_EQ(OnceLoaded({"SET", "lock", "yours", "NX"}), "$-1");
}

TEST_F(LoadingTest, OneLostDiskNeedsNoOtherRegion) {
  HoldLockEverywhere();
  Isolate();
  Wipe({kOne});
  s_.RunFor(seconds(3));
  EXPECT_EQ(TakeLock(kOne), "$-1");
}

TEST_F(LoadingTest, ASurvivorDoesNotServeAloneWhatTheOtherTwoHadAcknowledged) {
  const ProcessId survivor = Scenario::Node(1, 3);
  s_.Crash(survivor);
  ASSERT_EQ(OnceLoaded({"SET", "lock", "mine", "NX"}), "+OK");
  s_.RunFor(seconds(5));
  Isolate();
  Wipe({kOne, Scenario::Node(1, 2)});
  s_.Restart(survivor);
  s_.RunFor(seconds(20));
  EXPECT_THAT(TakeLock(survivor), StartsWith("-LOADING "));
  EXPECT_THAT(Say(survivor, {"GET", "lock"}), StartsWith("-LOADING "));
  s_.Heal();
  EXPECT_EQ(OnceLoaded({"SET", "lock", "yours", "NX"}, survivor), "$-1");
}

// A replica with an open vote does not count for the end of the wait.
TEST_F(LoadingTest, VotesThatAreOpenOnCopiedDisksAreDecidedWhileTheRegionLoads) {
  ASSERT_EQ(OnceLoaded({"SET", "x", "old"}), "+OK");
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  Isolate();
  s_.cluster().network().SetRewrite([](const Message& message) {
    return ThreeReplicas::Is<local::Decided, local::CatchUpRows>(message) ? Bytes() : message.body;
  });
  ASSERT_EQ(Say(kOne, {"SET", "x", "new"}), "+OK");
  s_.Crash(Scenario::Gateway(1));
  Restart(NodesOf(1), [this](ProcessId node) { s_.cluster().MarkCopied(node); });
  s_.cluster().network().SetRewrite([](const Message& message) { return message.body; });
  s_.Restart(Scenario::Gateway(1));
  s_.RunFor(seconds(10));
  ASSERT_THAT(Say(kOne, {"GET", "x"}), StartsWith("-LOADING "));
  s_.Heal();
  EXPECT_EQ(OnceLoaded({"GET", "x"}), "new");
}

TEST_F(LoadingTest, RegionsThatStartOneAfterTheOtherWaitForTheLast) {
  for (const ProcessId process : s_.cluster().gateways()) s_.Crash(process);
  for (const ProcessId node : s_.cluster().nodes()) {
    s_.Crash(node);
    s_.LoseDisk(node);
  }
  for (std::uint16_t region = 1; region <= 3; ++region) {
    for (const ProcessId node : NodesOf(region)) s_.Restart(node);
    EXPECT_THAT(Say(kOne, {"INCR", "ids"}),
                AllOf(StartsWith("-LOADING "), Not(HasSubstr("upgrade"))));
    s_.Restart(Scenario::Gateway(region));
    s_.RunFor(seconds(30));
  }
  EXPECT_EQ(Say(kOne, {"ZADD", "board", "1", "ada"}), ":1");
}

// The node had used the incarnations of seconds that its clock now reaches again.
TEST_F(LoadingTest, AClockThatWasSetBackDoesNotRepeatAnIncarnationThatNoPeerRemembers) {
  ASSERT_EQ(s_.Put(kOne, "milk", "2 litres").status, Status::kOk);
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  const Actor before = s_.cluster().ring_node(kOne).replica().actor();
  const WallTime clock = s_.cluster().at(kOne).Now().wall;
  s_.StepClock(kOne, WallTime(seconds(before.incarnation() - 1)) - clock);
  Isolate();
  Wipe(NodesOf(1));
  s_.RunFor(seconds(3));
  EXPECT_GT(s_.cluster().ring_node(kOne).replica().actor(), before);
}

TEST_F(LoadingTest, ANodeThatFindsALaterIncarnationOfItsOwnBeginsAboveIt) {
  ASSERT_EQ(s_.Put(kOne, "milk", "2 litres").status, Status::kOk);
  ASSERT_EQ(s_.RunUntilQuiet(), "");
  const Actor before = s_.cluster().ring_node(kOne).replica().actor();
  for (const ProcessId node : NodesOf(1)) s_.StepClock(node, -std::chrono::hours(1));
  s_.StepClock(Scenario::Gateway(1), -std::chrono::hours(1));
  Wipe(NodesOf(1));
  ASSERT_EQ(OnceLoaded({"PING"}), "+PONG");
  s_.RunFor(seconds(3));
  EXPECT_GT(s_.cluster().ring_node(kOne).replica().actor(), before);
}

// The gateway is the only one that could tell, and it is down at first.
TEST_F(LoadingTest, AClockThatRepeatsItselfLosesNoPut) {
  const auto boot = [this, boot_time = s_.cluster().at(kOne).Now().wall](const Bytes& key) {
    s_.Crash(Scenario::Gateway(1));
    Restart(NodesOf(1), [&](ProcessId node) {
      s_.LoseDisk(node);
      s_.StepClock(node, boot_time - s_.cluster().at(node).Now().wall);
    });
    s_.RunFor(seconds(10));
    EXPECT_EQ(s_.Put(kOne, key, "early").status, Status::kUnavailable);
    s_.Restart(Scenario::Gateway(1));
    ASSERT_EQ(OnceLoaded({"GET", "lock"}), "$-1");
    s_.RunFor(seconds(3));
    ASSERT_EQ(s_.Put(kOne, key, "paid").status, Status::kOk);
    ASSERT_EQ(s_.RunUntilQuiet(), "");
  };
  boot("first");
  boot("second");
  EXPECT_THAT(s_.Get(Scenario::Node(2, 1), "second").values, testing::ElementsAre("paid"));
  EXPECT_EQ(s_.Violated(), "");
}

class LoadingOfTwoRegionsTest : public LoadingTest {
 protected:
  LoadingOfTwoRegionsTest() : LoadingTest({1, 1, 1, 1, 4, 2, 1}) {}
};

TEST_F(LoadingOfTwoRegionsTest, EachWaitsForTheOther) {
  HoldLockEverywhere();
  Isolate();
  Wipe(NodesOf(1));
  s_.RunFor(seconds(30));
  EXPECT_THAT(TakeLock(kOne), AllOf(StartsWith("-LOADING "), HasSubstr("r2")));
  s_.Heal();
  EXPECT_EQ(OnceLoaded({"SET", "lock", "yours", "NX"}), "$-1");
}

// The simulated link queues little, so the answers are spoiled instead.
TEST_F(LoadingOfTwoRegionsTest, AnAnswerThatIsQueuedBehindTheBacklogIsAwaited) {
  s_.Crash(kOne);
  s_.Crash(Scenario::Gateway(1));
  for (int i = 0; i < 100; ++i)
    ASSERT_EQ(Say(Scenario::Node(2, 1), {"SET", std::to_string(i), Bytes(20'000, 'x')}), "+OK");
  ASSERT_EQ(TakeLock(Scenario::Node(2, 1)), "+OK");
  s_.cluster().network().SetRate(100'000);
  s_.cluster().network().SetRewrite([](const Message& message) {
    const bool is_answer = UnpackIf<wan::AcknowledgedAnswer>(message.body).has_value();
    return is_answer ? wan::Pack(wan::AcknowledgedAnswer{}) : message.body;
  });
  s_.Restart(Scenario::Gateway(1));
  s_.Restart(kOne);
  s_.RunFor(seconds(15));
  EXPECT_THAT(TakeLock(kOne), AllOf(StartsWith("-LOADING "), HasSubstr("r2")));
  EXPECT_EQ(OnceLoaded({"SET", "lock", "yours", "NX"}), "$-1") << "it gives up once all has come";
}

TEST_F(LoadingOfTwoRegionsTest, AForcedFirstRegionHasTheGuaranteesOfTheNewestFormat) {
  for (const ProcessId process : s_.cluster().gateways()) s_.Crash(process);
  Wipe(NodesOf(1));
  s_.RunFor(seconds(5));
  Force();
  EXPECT_EQ(Say(kOne, {"ZADD", "board", "1", "ada"}), ":1");
}

class LoadingOfOneRegionTest : public LoadingTest {
 protected:
  LoadingOfOneRegionTest() : LoadingTest({3, 1, 1, 3, 4, 1}) {}
};

TEST_F(LoadingOfOneRegionTest, ItNeedsNoGatewayAndIsReadyOnlyWithAFormatThatRuns) {
  s_.Crash(Scenario::Gateway(1));
  Wipe(NodesOf(1));
  for (int i = 0; i < 2000 && s_.Ask(kOne, api::GetReadiness{}).status != Status::kOk; ++i) {
    s_.RunFor(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(s_.cluster().ring_node(kOne).ring().format(), kOldestRunningFormat);
  EXPECT_EQ(OnceLoaded({"ZADD", "board", "1", "ada"}), ":1");
}

}  // namespace
}  // namespace meridian::sim
