// Votes that carry their barrier: schedules that break weaker rules
// (docs/adr/0064-one-synced-round.md).

#include <gmock/gmock.h>

#include "base/random.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// a_ is the sequencer. It makes its offers to first_, and to second_ if that one is slow.
class OffersTest : public ThreeReplicas {
 protected:
  using Kind = local::VoteCall::Kind;

  OffersTest() {
    EXPECT_EQ(Say(a_, {"SET", "x", "older"}), "+OK\r\n");
    s_.RunFor(seconds(2));
    s_.cluster().network().Watch([this](const Message& message) {
      if (IsCall(message, Kind::kOffer)) offers_.push_back(message);
      if (IsCall(message, Kind::kPrepare)) ++prepares_;
      if (Is<local::VoteCall, local::BarrierCall, local::Decided>(message)) ++messages_;
    });
    EXPECT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
    s_.RunFor(milliseconds(100));
    first_ = offers_.at(0).to;
    second_ = first_ == b_ ? c_ : b_;
  }

  static bool IsCall(const Message& message, Kind kind) {
    const auto call = UnpackIf<local::VoteCall>(message.body);
    return call && call->kind == kind;
  }
  // Both peers acknowledge a put of z, and a_ does not get it.
  void PutAtPeers() {
    LoseRows({a_});
    ASSERT_EQ(s_.Put(second_, "z", "put", in_last_).status, api::Status::kOk);
  }
  void PutOnlyAt(ProcessId peer) {
    LoseRows({a_, peer == b_ ? c_ : b_});
    ASSERT_EQ(s_.Put(peer, "z", "put", {"last", {}, api::Level::kOne}).status, api::Status::kOk);
  }
  // An open vote makes its voter take over within this time.
  Bytes ValueAtRest(const Bytes& key) {
    s_.Heal();
    LoseRows({});
    s_.RunFor(seconds(6));
    return Say(second_, {"GET", key});
  }
  const crdt::SeenVector& SeenAt(ProcessId node) {
    return s_.cluster().ring_node(node).replica().log().Seen({{1}, {0}});
  }

  ProcessId first_;
  ProcessId second_;
  std::vector<Message> offers_;
  int prepares_ = 0;
  int messages_ = 0;
};

TEST_F(OffersTest, AWriteAtTheSequencerTakesFiveMessages) {
  EXPECT_EQ(messages_, 5) << "the offer, its two answers and two notices";
}

TEST_F(OffersTest, AWriteSeesAnAcknowledgedPut) {
  PutAtPeers();
  EXPECT_EQ(Say(a_, {"SETNX", "z", "set"}), ":0\r\n");
  EXPECT_EQ(CountOf(a_, "second_runs"), 1U);
  EXPECT_EQ(ValueAtRest("z"), Bulk("put"));
}

TEST_F(OffersTest, ASecondRunNeedsNoTakeoverAndLeavesNoGapInTheDots) {
  PutAtPeers();
  const Actor minter = SeenAt(a_).entries().at(0).actor;
  EXPECT_EQ(Say(a_, {"APPEND", "z", "!"}), ":4\r\n");
  EXPECT_EQ(prepares_, 0);
  EXPECT_EQ(*SeenAt(a_).SequencesOf(minter), crdt::IntervalSet({1, 3}));
}

TEST_F(OffersTest, TheBarrierComesFirstForAWhileAfterADecline) {
  for (int i = 0; i < 5; ++i) {
    PutAtPeers();
    EXPECT_EQ(Say(a_, {"APPEND", "z", "!"}), ":4\r\n");
    s_.RunFor(milliseconds(400));
  }
  EXPECT_EQ(offers_.size(), 2U);
  s_.RunFor(seconds(1));
  EXPECT_EQ(Say(a_, {"APPEND", "z", "!"}), ":5\r\n");
  EXPECT_EQ(offers_.size(), 3U);
}

TEST_F(OffersTest, APutOfAnotherKeyThatIsUnderWayCostsNoSecondRun) {
  PutAtPeers();
  EXPECT_EQ(Say(a_, {"SET", "x", "new"}), "+OK\r\n");
  EXPECT_EQ(CountOf(a_, "second_runs"), 0U);
}

TEST_F(OffersTest, ARunThatWritesNothingIsCheckedToo) {
  EXPECT_EQ(Say(a_, {"DEL", "z"}), ":0\r\n");
  EXPECT_EQ(CountOf(a_, "second_runs"), 0U);
  PutAtPeers();
  EXPECT_EQ(Say(a_, {"DEL", "z"}), ":1\r\n");
}

TEST_F(OffersTest, TheKeysThatABatchOnlyReadsAreCheckedToo) {
  PutAtPeers();
  s_.Pause(a_);
  Begin(a_, {"SET", "x", "new"});
  const LaterReply read = Begin(a_, {"GET", "z"});
  s_.RunFor(milliseconds(1));
  s_.Resume(a_);
  EXPECT_EQ(AwaitRedis(s_, read), Bulk("put"));
  EXPECT_EQ(CountOf(a_, "second_runs"), 1U);
}

TEST_F(OffersTest, AForwardedWriteOfADeclinedBatchIsDoneOnce) {
  // A node forwards a write at once only if it has just heard the sequencer's clock.
  ASSERT_EQ(Say(first_, {"SET", "x", "new"}), "+OK\r\n");
  s_.RunFor(milliseconds(30));
  s_.Pause(a_);
  const LaterReply forwarded = Begin(first_, {"INCR", "n"});
  s_.RunFor(milliseconds(5));
  PutAtPeers();
  Begin(a_, {"SETNX", "z", "set"});
  s_.RunFor(milliseconds(1));
  s_.Resume(a_);
  EXPECT_EQ(AwaitRedis(s_, forwarded), ":1\r\n");
  EXPECT_EQ(UnpackIf<local::VoteCall>(offers_.at(1).body).value().vote.chain.receipts.size(), 1U);
  EXPECT_EQ(CountOf(a_, "second_runs"), 1U);
  EXPECT_EQ(ValueAtRest("n"), Bulk("1"));
}

TEST_F(OffersTest, AWriteThatHasWaitedForTheDiskIsCoveredByTheBarrierThatItJoins) {
  PutAtPeers();
  SimProcess& sequencer = s_.cluster().at(a_);
  sequencer.cache().Configure({.keeps = seconds(10)}, Random(1));
  sequencer.SetReadsHang(true);
  const LaterReply cold = Begin(a_, {"SETNX", "z", "set"});
  s_.RunFor(milliseconds(3));
  s_.Hold(first_, a_);
  Begin(a_, {"GET", "x"});
  s_.RunFor(milliseconds(3));
  sequencer.SetReadsHang(false);
  s_.RunFor(milliseconds(5));
  s_.Release(first_, a_);
  EXPECT_EQ(AwaitRedis(s_, cold), ":0\r\n");
}

TEST_F(OffersTest, TheSequencerDoesNotVoteBeforeAPeerHas) {
  PutAtPeers();
  Isolate(a_);
  Begin(a_, {"SETNX", "z", "set"});
  s_.RunFor(milliseconds(10));
  s_.Crash(a_);
  s_.Restart(a_);
  EXPECT_EQ(ValueAtRest("z"), Bulk("put"));
}

TEST_F(OffersTest, ALateOfferIsCheckedAgainstPutsThatAllReplicasHoldByThen) {
  PutAtPeers();
  Lose<local::VoteCall>({b_, c_});
  const LaterReply reply = Begin(a_, {"SETNX", "z", "set"});
  s_.RunFor(seconds(4));
  LoseRows({});
  EXPECT_EQ(AwaitRedis(s_, reply), ":0\r\n");
}

TEST_F(OffersTest, AFirstRunIsNotRevivedFromASilentPeer) {
  PutOnlyAt(first_);
  s_.Hold(first_, a_);
  s_.Cut(second_, a_);
  const LaterReply reply = Begin(a_, {"SETNX", "z", "set"});
  s_.RunFor(milliseconds(30));
  s_.Cut(a_, second_);
  s_.Release(first_, a_);
  EXPECT_EQ(AwaitRedis(s_, reply), ":0\r\n");
  EXPECT_EQ(ValueAtRest("z"), Bulk("put"));
}

TEST_F(OffersTest, APeerDropsItsVoteForAnOfferThatHasLost) {
  s_.Cut(first_, a_);
  Begin(a_, {"SET", "x", "lost"});
  s_.RunFor(milliseconds(10));
  Isolate(first_);
  s_.Crash(a_);
  s_.Restart(a_);
  s_.RunFor(seconds(5));
  ASSERT_EQ(Say(second_, {"GET", "x"}), Bulk("old"));
  EXPECT_EQ(ValueAtRest("x"), Bulk("old"));
}

TEST_F(OffersTest, APeerThatHasDeclinedVotesOnceTheOtherHasPassedTheOffer) {
  PutOnlyAt(second_);
  s_.StopDisk(first_);
  EXPECT_EQ(Say(a_, {"SETNX", "z", "set"}), ":1\r\n");
  EXPECT_EQ(prepares_, 0);
}

TEST_F(OffersTest, ADeclinedOfferGetsNoVoteAfterARestart) {
  LoseRows({a_});
  s_.StopDisk(first_);  // So it forgets the put for which it declines.
  s_.BeginPut(second_, "z", "put", in_last_);
  s_.RunFor(milliseconds(10));
  ASSERT_EQ(Say(a_, {"SETNX", "z", "set"}), ":0\r\n");
  LoseRows({first_});
  s_.Crash(first_);
  s_.StartDisk(first_);
  s_.Restart(first_);
  s_.RunFor(seconds(3));
  s_.cluster().at(first_).Deliver(offers_.at(1));
  s_.RunFor(milliseconds(10));
  EXPECT_EQ(ValueAtRest("z"), Bulk("put"));
}

TEST_F(OffersTest, APeerThatRestartsStandsByItsVote) {
  Isolate(second_);
  Lose<local::VoteCall>({a_});
  const LaterReply reply = Begin(a_, {"INCR", "n"});
  s_.RunFor(milliseconds(10));
  s_.Crash(first_);
  s_.Restart(first_);
  LoseRows({});
  EXPECT_EQ(AwaitRedis(s_, reply), ":1\r\n");
  EXPECT_EQ(prepares_, 0);
  EXPECT_EQ(ValueAtRest("n"), Bulk("1"));
}

TEST_F(OffersTest, TheLateAnswerOfALostDiskDoesNotCount) {
  std::optional<Message> accepted;
  LoseIf([&](const Message& message) {
    if (accepted)
      return message.body == offers_.at(1).body || Is<local::Decided, local::CatchUpRows>(message);
    if (IsCall(message, Kind::kAccepted)) accepted = message;
    return Is<local::VoteCall>(message) && message.to == a_;
  });
  const LaterReply reply = Begin(a_, {"SET", "x", "new"});
  s_.RunFor(milliseconds(10));
  s_.Crash(first_);
  s_.LoseDisk(first_);
  s_.Restart(first_);
  s_.RunFor(milliseconds(4500));
  s_.cluster().at(a_).Deliver(accepted.value());
  EXPECT_EQ(AwaitRedis(s_, reply), "+OK\r\n");
  s_.Crash(a_);
  EXPECT_EQ(ValueAtRest("x"), Bulk("new"));
}

TEST_F(OffersTest, ADeposedSequencerKnowsThatItsOfferHasHadNoVote) {
  Isolate(a_);
  for (const char* value : {"newer", "new"}) ASSERT_EQ(Say(b_, {"SET", "x", value}), "+OK\r\n");
  LoseRows({a_});
  s_.Heal();
  EXPECT_EQ(Say(a_, {"APPEND", "x", "!"}), ":4\r\n");
  EXPECT_EQ(CountOf(a_, "second_runs"), 1U);
}

TEST_F(OffersTest, NoOfferIsMadeToPeersThatHaveBeenSilent) {
  Lose<local::VoteCall, local::BarrierCall>({b_, c_});
  EXPECT_THAT(Say(a_, {"GET", "x"}), testing::StartsWith("-"));
  EXPECT_THAT(Say(a_, {"SET", "x", "new"}), testing::StartsWith("-"));
  EXPECT_EQ(offers_.size(), 1U);
}

TEST_F(OffersTest, AnOfferDoesNotGrowWithEveryStartOfANode) {
  for (int start = 0; start < 120; ++start) {
    s_.Crash(second_);
    s_.Restart(second_);
    s_.RunFor(seconds(2));
    ASSERT_EQ(s_.Put(second_, "z", "put", in_last_).status, api::Status::kOk);
    ASSERT_EQ(Say(a_, {"SET", "x", "new"}), "+OK\r\n");
  }
  ASSERT_GT(SeenAt(a_).entries().size(), 120U);
  EXPECT_LT(offers_.back().body.size(), 1024U);
}

// Messages are lost and come twice, and the put of each round reaches only two replicas.
TEST_F(OffersTest, EveryWriteSeesThePutBeforeItAndIsDoneOnce) {
  Random random(47);
  s_.RepeatEverything(seconds(3));
  for (int round = 0; round < 150; ++round) {
    const Bytes put = std::to_string(round);
    const ProcessId misses = random.OneIn(4) ? c_ : a_;
    LoseIf([&random, misses](const Message& message) {
      if (Is<local::Replicate, local::CatchUpRows>(message) && message.to == misses) return true;
      return Is<local::VoteCall, local::BarrierCall, local::Decided>(message) && random.OneIn(4);
    });
    ASSERT_EQ(s_.Put(b_, "z", put, in_last_).status, api::Status::kOk);
    ASSERT_EQ(Say(a_, {"APPEND", "z", "!"}), ":" + std::to_string(put.size() + 1) + "\r\n");
    ASSERT_EQ(Say(a_, {"INCR", "n"}), ":" + std::to_string(round + 1) + "\r\n");
    LoseRows({});
    s_.RunFor(milliseconds(1100));
    ASSERT_THAT(s_.Get(c_, "z", in_last_).values, testing::ElementsAre(put + "!"));
  }
  EXPECT_GT(CountOf(a_, "second_runs"), 30U);
  s_.RunFor(seconds(10));
  for (const ProcessId peer : {b_, c_}) EXPECT_EQ(SeenAt(peer), SeenAt(a_));
}

TEST(OffersOfTwoRegionsTest, AWriteSeesAPutThatAnotherRegionHasMadeAtEachQuorum) {
  Scenario s({3, 1, 1, 3, 0, 2, 3});
  const ProcessId sequencer =
      NodeProcess({1}, s.cluster().ring({1}).ListOf({{1}, {0}})->nodes.at(0));
  ASSERT_EQ(AwaitRedis(s, BeginRedis(s, sequencer, {"SET", "x", "old"})), "+OK\r\n");
  s.RunFor(seconds(2));
  s.cluster().network().SetRewrite([=](const Message& message) {
    const bool has_rows = ThreeReplicas::Is<local::Replicate, local::CatchUpRows>(message);
    return has_rows && message.to == sequencer ? Bytes() : message.body;
  });
  ASSERT_EQ(s.Put(Scenario::Node(2, 1), "z", "put", {"last", {}, api::Level::kEachQuorum}).status,
            api::Status::kOk);
  EXPECT_EQ(AwaitRedis(s, BeginRedis(s, sequencer, {"SETNX", "z", "set"})), ":0\r\n");
  EXPECT_EQ(nlohmann::json::parse(s.Status(sequencer)).at("conditional").at("second_runs"), 1);
}

}  // namespace
}  // namespace meridian::sim
