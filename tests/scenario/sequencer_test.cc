// The sequencer: schedules that break simpler rules, and what clients see when nodes fail or move.

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "local/messages/ring_message.h"
#include "sim/scenario.h"
#include "sim/world/redis_connection.h"
#include "support/changing_ring.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::StartsWith;

class SequencerTest : public ThreeReplicas {
 protected:
  using ThreeReplicas::ThreeReplicas;

  // x = 50 is decided and answered, but only a_ has written it.
  void LeaveOrphan() {
    ASSERT_EQ(Say(a_, {"SET", "x", "0"}), "+OK\r\n");
    LoseRows({b_, c_});
    ASSERT_EQ(Say(a_, {"SET", "x", "50"}), "+OK\r\n");
    Isolate(a_);
    LoseRows({});
  }
};

TEST_F(SequencerTest, WaitingCommandsShareABatchAndEachRunsOnce) {
  ASSERT_EQ(Say(a_, {"INCR", "n"}), ":1\r\n");
  s_.RepeatEverything(milliseconds(5));
  const std::uint64_t batches = CountOf(a_, "batches");
  std::vector<LaterReply> replies;
  replies.reserve(90);
  for (std::size_t i = 0; i < 90; ++i) replies.push_back(Begin(Primary(i % 3), {"INCR", "n"}));
  std::set<Bytes> distinct;
  for (const LaterReply& reply : replies) distinct.insert(AwaitRedis(s_, reply));
  EXPECT_EQ(distinct.size(), 90U);
  EXPECT_LE(CountOf(a_, "batches") - batches, 4U);
  EXPECT_EQ(Say(c_, {"GET", "n"}), Bulk("91"));
  EXPECT_EQ(s_.RunUntilQuiet(), "");
  EXPECT_EQ(s_.Violated(), "");
}

TEST_F(SequencerTest, ATakeoverWritesWhatWasDecided) {
  LeaveOrphan();
  EXPECT_EQ(Say(b_, {"INCR", "x"}), ":51\r\n");
  s_.Heal();
  EXPECT_EQ(Say(a_, {"GET", "x"}), Bulk("51"));
}

TEST_F(SequencerTest, EachTakeoverIsLoggedWithItsReason) {
  const auto lines = std::make_shared<std::vector<std::string>>();
  s_.cluster().trace() = Trace([lines](const std::string& line) {
    if (line.find("takes over as sequencer") != std::string::npos) lines->push_back(line);
  });
  const auto by = [](ProcessId node, const std::string& reason) {
    return testing::AllOf(testing::HasSubstr(ToString(node) + " says: "),
                          testing::EndsWith(", because " + reason));
  };
  LeaveOrphan();
  EXPECT_THAT(*lines, testing::ElementsAre(by(a_, "it has not led it since it started")));
  s_.RunFor(seconds(4));
  EXPECT_THAT(lines->back(), testing::EndsWith("a vote was left open"));
  s_.Heal();
  s_.RunFor(seconds(10));
  EXPECT_EQ(Say(a_, {"INCR", "x"}), ":51\r\n");
  EXPECT_THAT(lines->back(), by(a_, "another node had a higher ballot"));
  const std::size_t takeovers = lines->size();
  EXPECT_EQ(Say(c_, {"INCR", "x"}), ":52\r\n");
  EXPECT_EQ(lines->size(), takeovers);
}

TEST_F(SequencerTest, AVoteSurvivesCrashes) {
  LeaveOrphan();
  for (const ProcessId node : {b_, c_}) s_.Crash(node);
  for (const ProcessId node : {b_, c_}) s_.Restart(node);
  s_.RunFor(milliseconds(1500));
  EXPECT_EQ(Say(c_, {"INCR", "x"}), ":51\r\n");
}

TEST_F(SequencerTest, NothingIsWrittenBeforeAMajorityHasSyncedItsVote) {
  ASSERT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
  s_.RunFor(milliseconds(50));
  const std::optional<Bytes> old = s_.Get(a_, "x", {"last", {}, api::Level::kOne}).values.at(0);
  for (const ProcessId node : {b_, c_}) s_.StopDisk(node);
  Begin(a_, {"SET", "x", "new"});
  s_.RunFor(milliseconds(500));
  EXPECT_EQ(s_.Get(a_, "x", {"last", {}, api::Level::kOne}).values.at(0), old);
}

TEST_F(SequencerTest, AVoterWritesAnOrphanWithoutBeingAsked) {
  LeaveOrphan();
  s_.RunFor(seconds(6));
  EXPECT_THAT(s_.Get(c_, "x", in_last_).values, testing::ElementsAre("50"));
}

TEST_F(SequencerTest, ADeposedSequencerServesNoOldValue) {
  ASSERT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
  Isolate(a_);
  ASSERT_EQ(Say(b_, {"SET", "x", "new"}), "+OK\r\n");
  EXPECT_THAT(Say(a_, {"GET", "x"}), StartsWith("-"));
  s_.Heal();
  s_.RunFor(seconds(1));
  EXPECT_EQ(Say(a_, {"GET", "x"}), Bulk("new"));
}

// b_ alone has written x, so only the ballot tells a_ that its copy is old.
TEST_F(SequencerTest, ABarrierConfirmsTheBallot) {
  ASSERT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
  Isolate(a_);
  ASSERT_EQ(Say(b_, {"GET", "x"}), Bulk("old"));
  LoseRows({c_});
  Begin(b_, {"SET", "x", "new"});
  s_.RunFor(milliseconds(100));
  s_.Heal();
  Isolate(b_);
  LoseRows({});
  EXPECT_EQ(Say(a_, {"GET", "x"}), Bulk("new"));
}

TEST_F(SequencerTest, AVoteOfAMinorityNeverWinsAfterARead) {
  ASSERT_EQ(Say(a_, {"SET", "y", "1"}), "+OK\r\n");
  Lose<local::VoteCall>({b_, c_});
  Begin(a_, {"SET", "x", "late"});
  s_.RunFor(milliseconds(100));
  s_.Crash(a_);
  LoseRows({});
  ASSERT_EQ(Say(b_, {"GET", "x"}), "$-1\r\n");
  s_.Restart(a_);
  s_.RunFor(milliseconds(1500));
  Isolate(b_);
  EXPECT_EQ(Say(a_, {"GET", "x"}), "$-1\r\n");
}

TEST_F(SequencerTest, ABarrierPullsWhatAQuorumHasAcknowledged) {
  LoseRows({a_});
  ASSERT_EQ(s_.Put(b_, "z", "put", in_last_).status, api::Status::kOk);
  EXPECT_EQ(Say(a_, {"GET", "z"}), Bulk("put"));
}

TEST_F(SequencerTest, ACommandDoesNotJoinARunningBarrier) {
  ASSERT_EQ(Say(a_, {"GET", "z"}), "$-1\r\n");
  LoseRows({a_});
  for (const ProcessId node : {b_, c_}) s_.Hold(node, a_);
  Begin(a_, {"GET", "x"});
  s_.RunFor(milliseconds(5));
  ASSERT_EQ(s_.Put(b_, "z", "put", in_last_).status, api::Status::kOk);
  const LaterReply late = Begin(a_, {"GET", "z"});
  s_.RunFor(milliseconds(1));
  for (const ProcessId node : {b_, c_}) s_.Release(node, a_);
  EXPECT_EQ(AwaitRedis(s_, late), Bulk("put"));
}

TEST_F(SequencerTest, AReadShowsNoHalfOfALaterSequencersBatch) {
  ASSERT_EQ(Say(a_, {"MSET", "{t}x", "1", "{t}y", "1"}), "+OK\r\n");
  s_.Cut(a_, b_);
  s_.Hold(c_, a_);
  const LaterReply read = Begin(a_, {"MGET", "{t}x", "{t}y"});
  s_.cluster().network().SetRewrite([this](const Message& message) {
    std::optional<local::Decided> rows = UnpackIf<local::Decided>(message.body);
    if (!rows || message.to != a_) return message.body;
    rows->rows = {rows->rows[0].Decode()};
    return local::Pack(*rows);
  });
  ASSERT_EQ(Say(b_, {"MSET", "{t}x", "2", "{t}y", "2"}), "+OK\r\n");
  LoseRows({});
  s_.Release(c_, a_);
  EXPECT_EQ(AwaitRedis(s_, read), "*2\r\n" + Bulk("2") + Bulk("2"));
}

TEST_F(SequencerTest, ANodeThatLostItsDiskAbstains) {
  Isolate(c_);
  ASSERT_EQ(Say(a_, {"SET", "x", "kept"}), "+OK\r\n");
  s_.Crash(b_);
  s_.LoseDisk(b_);
  s_.Heal();
  Isolate(a_);
  s_.Restart(b_);
  s_.RunFor(seconds(10));
  EXPECT_THAT(Say(c_, {"GET", "x"}), StartsWith("-"));
  s_.Heal();
  s_.RunFor(seconds(15));
  s_.Crash(a_);
  EXPECT_EQ(Say(c_, {"GET", "x"}), Bulk("kept"));
}

TEST_F(SequencerTest, AnOutbidCommandLearnsThatItWasWritten) {
  ASSERT_EQ(Say(a_, {"INCR", "n"}), ":1\r\n");
  Lose<local::VoteCall>({a_});
  const LaterReply outbid = Begin(a_, {"INCR", "n"});
  s_.RunFor(milliseconds(100));
  Isolate(a_);
  LoseRows({});
  EXPECT_EQ(Say(b_, {"INCR", "n"}), ":3\r\n");
  s_.Heal();
  EXPECT_EQ(AwaitRedis(s_, outbid), ":2\r\n");
  EXPECT_EQ(Say(c_, {"GET", "n"}), Bulk("3"));
}

TEST_F(SequencerTest, ANodeThatIsFarBehindLeavesThePartitionToTheNext) {
  s_.Crash(a_);
  RedisWords add = {"SADD", "large"};
  for (int i = 0; i < 3000; ++i) add.push_back(std::to_string(i));
  ASSERT_EQ(Say(b_, add), ":3000\r\n");
  Lose<local::CatchUpRows, local::Decided>({a_});
  s_.Restart(a_);
  s_.RunFor(seconds(3));
  for (const ProcessId node : {a_, b_, c_}) EXPECT_THAT(Say(node, {"INCR", "n"}), StartsWith(":"));
  EXPECT_EQ(CountOf(a_, "batches"), 0U);
  LoseRows({});
  s_.RunFor(seconds(6));
  EXPECT_EQ(Say(c_, {"INCR", "n"}), ":4\r\n");
  EXPECT_EQ(CountOf(a_, "batches"), 1U);
}

TEST_F(SequencerTest, ReadsAndDeletesGoOnWhenDisksAreNearlyFull) {
  ASSERT_EQ(Say(a_, {"INCR", "n"}), ":1\r\n");
  s_.SetRoom(a_, DiskRoom::kLow);
  EXPECT_EQ(Say(c_, {"INCR", "n"}), ":2\r\n");
  s_.RunFor(seconds(3));
  EXPECT_EQ(Say(a_, {"INCR", "n"}), ":3\r\n");
  for (const ProcessId node : {b_, c_}) s_.SetRoom(node, DiskRoom::kLow);
  s_.RunFor(seconds(3));
  EXPECT_THAT(Say(b_, {"SET", "x", "1"}), testing::HasSubstr("nearly full"));
  EXPECT_EQ(Say(b_, {"GET", "n"}), Bulk("3"));
  EXPECT_EQ(Say(b_, {"DEL", "n"}), ":1\r\n");
}

// Its ids would be those of its previous start, whose answers may still be under way.
TEST_F(SequencerTest, ANodeThatIsStartingForwardsNothing) {
  s_.Crash(a_);
  s_.Restart(a_);
  s_.StopDisk(a_);
  const api::WriteIf create{{"last", "x"}};
  EXPECT_THAT(s_.Ask(a_, create).message, testing::HasSubstr("this node is starting"));
}

class SequencerOfFiveNodesTest : public SequencerTest {
 protected:
  SequencerOfFiveNodesTest() : SequencerTest(5) {}
};

TEST_F(SequencerOfFiveNodesTest, KeysAreServedAgainWithinASecondOfACrash) {
  ASSERT_EQ(Say(Primary(4), {"SET", "x", "1"}), "+OK\r\n");
  s_.Crash(a_);
  const LaterReply read = Begin(Primary(4), {"GET", "x"});
  s_.RunFor(milliseconds(100));
  std::vector<LaterReply> writes;
  for (std::size_t place = 1; place < 5; ++place)
    writes.push_back(Begin(Primary(place), {"INCR", "n"}));
  s_.RunFor(milliseconds(900));
  EXPECT_EQ(*read, Bulk("1"));
  for (const LaterReply& write : writes) EXPECT_THAT(*write, StartsWith(":"));
  EXPECT_EQ(Say(c_, {"GET", "n"}), Bulk("4"));
}

TEST_F(SequencerOfFiveNodesTest, ANodeCutOffFromTheSequencerGoesThroughTheNextPrimary) {
  const ProcessId entry = Primary(4);
  s_.Cut(entry, a_);
  s_.Cut(a_, entry);
  s_.RunFor(milliseconds(200));
  EXPECT_EQ(Say(entry, {"INCR", "n"}), ":1\r\n");
  EXPECT_EQ(CountOf(b_, "batches"), 0U);
}

TEST_F(SequencerOfFiveNodesTest, WithoutAMajorityOnlyReadsFallBack) {
  for (const ProcessId node : {a_, b_}) s_.Crash(node);
  s_.RunFor(seconds(15));
  const auto say = [&](const RedisWords& words) {
    return AwaitRedis(s_, BeginRedis(s_, c_, words, false));
  };
  EXPECT_THAT(Say(c_, {"SET", "x", "refused"}), StartsWith("-ERR 1 of the key's replicas"));
  EXPECT_THAT(say({"SET", "x", "refused"}), StartsWith("-ERR 1 of the key's replicas"));
  ASSERT_EQ(s_.Put(c_, "x", "sloppy", {.space = "last"}).status, api::Status::kOk);
  EXPECT_EQ(say({"GET", "x"}), Bulk("sloppy"));
  EXPECT_THAT(say({"INCR", "n"}), StartsWith("-ERR 1 of the key's replicas"));
}

TEST(LostVotesTest, PartitionsThatWaitForADeadVoterHoldUpNoOthers) {
  Scenario s({6, 1, 1, 3, 8, 1, 3});
  const ProcessId lost = Scenario::Node(1, 1);
  const ProcessId dead = Scenario::Node(1, 2);
  s.Crash(dead);
  s.Crash(lost);
  s.LoseDisk(lost);
  s.Restart(lost);
  s.RunFor(seconds(30));
  const topology::Ring& ring = s.cluster().ring({1});
  const auto shared = std::ranges::count_if(ring.Partitions(), [&](crdt::PartitionKey key) {
    return ring.ListOf(key)->IsPrimary({lost.number}) && ring.ListOf(key)->IsPrimary({dead.number});
  });
  ASSERT_GT(shared, 32) << "more than are asked about at once";
  EXPECT_EQ(nlohmann::json::parse(s.Status(lost)).at("conditional").at("without_vote"), shared);
}

class SequencerOfChangingRingTest : public ChangingRing {
 protected:
  SequencerOfChangingRingTest() : ChangingRing({3, 1, 1, 2, 4}) {}

  // Increments the key through that node, again and again, and expects each number once.
  void Count(std::uint32_t node, const Bytes& key, int next) {
    ++counted_;
    if (is_stopped_) return;
    const auto connection = std::make_shared<RedisConnection>(s.cluster(), Scenario::Node(1, node),
                                                              RedisConnectionOptions{true});
    connection->Send({{"INCR", key}}, [=, this](std::size_t, const Bytes& reply) {
      ASSERT_EQ(reply, ':' + std::to_string(next) + "\r\n") << key;
      s.cluster().queue().After(milliseconds(50), [=, this] { Count(node, key, next + 1); });
    });
  }

  int counted_ = 0;
  bool is_stopped_ = false;
};

TEST_F(SequencerOfChangingRingTest, NoCommandFailsWhileNodesComeAndGo) {
  for (std::uint32_t i = 0; i < 12; ++i) Count(1 + i % 2, "n" + std::to_string(i), 1);
  const topology::Topology four = With({1, 2, 3, 4}, 2);
  s.Join(Scenario::Node(1, 4), four);
  Change(four);
  EXPECT_EQ(RunUntilComplete(), "");
  Change(With({1, 2, 4}, 3));
  EXPECT_EQ(RunUntilComplete(), "");
  is_stopped_ = true;
  EXPECT_GT(counted_, 300);
  EXPECT_EQ(s.RunUntilQuiet(), "");
  EXPECT_EQ(s.Violated(), "");
}

}  // namespace
}  // namespace meridian::sim
