// One synced round: schedules that break weaker rules (docs/adr/0064-one-synced-round.md).

#include <gmock/gmock.h>

#include "api/backup.h"
#include "api/pages.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using VoteKind = local::VoteCall::Kind;

class OneRoundTest : public ThreeReplicas {
 protected:
  explicit OneRoundTest(unsigned partition_bits = 0) : ThreeReplicas(3, partition_bits) {
    EXPECT_EQ(Say(a_, {"SET", "x", "old"}), "+OK\r\n");
  }

  static bool IsVoteCall(const Message& message, VoteKind kind) {
    const auto call = UnpackIf<local::VoteCall>(message.body);
    return call && call->kind == kind;
  }
  static bool BringsRows(const Message& message) {
    return Is<local::Decided, local::CatchUpRows>(message);
  }
  // Only a_ and `voter` vote for the command, and only a_ applies it.
  void WriteWith(ProcessId voter, const RedisWords& words) {
    LoseIf([=, this](const Message& message) {
      const bool is_between_the_two = message.to == a_ || message.to == voter;
      return BringsRows(message) || (Is<local::VoteCall>(message) && !is_between_the_two);
    });
    ASSERT_THAT(Say(a_, words), testing::Not(testing::StartsWith("-")));
    LoseIf(BringsRows);
  }
  // b_ alone has an open vote for x, and c_ alone has a later one.
  void WriteWithEach() {
    WriteWith(b_, {"SET", "x", "new"});
    WriteWith(c_, {"SET", "y", "later"});
  }
  void PreventTakeovers() {
    LoseIf(
        [](const Message& one) { return BringsRows(one) || IsVoteCall(one, VoteKind::kPrepare); });
  }
  std::vector<Bytes> QuorumRead(ProcessId node) { return s_.Get(node, "x", in_last_).values; }
};

TEST_F(OneRoundTest, APeersReadWaitsForItsOpenVote) {
  WriteWith(b_, {"SET", "x", "new"});
  Isolate(a_);
  const Instant began = s_.now();
  EXPECT_THAT(QuorumRead(c_), ElementsAre("new"));
  EXPECT_LT(s_.now() - began, seconds(1));
}

TEST_F(OneRoundTest, AnOwnReadWaitsForItsOpenVote) {
  WriteWith(b_, {"SET", "x", "new"});
  Isolate(a_);
  EXPECT_THAT(QuorumRead(b_), ElementsAre("new"));
}

TEST_F(OneRoundTest, AListingWaitsForAnOpenVoteAtEitherReplica) {
  WriteWith(b_, {"SADD", "s", "milk"});
  Isolate(a_);
  PreventTakeovers();
  const api::List members{{"last", "s", {.timeout_ms = 2000}}};
  for (const ProcessId node : {b_, c_})
    EXPECT_EQ(s_.Ask(node, members).status, api::Status::kTimeout) << ToString(node);
  LoseIf(BringsRows);
  const auto page = Decode<api::ElementPage>(s_.Ask(c_, members).values.at(0));
  EXPECT_EQ(page->elements.size(), 1U);
}

TEST_F(OneRoundTest, ACountOfKeysIncludesAnOpenVote) {
  WriteWith(b_, {"SET", "y", "second"});
  Isolate(a_);
  PreventTakeovers();
  const auto count = Decode<api::KeyCount>(s_.Ask(c_, api::CountKeys{{"last"}}).values.at(0));
  EXPECT_FALSE(count->uncounted.empty()) << "it has counted " << count->keys;
  LoseIf(BringsRows);
  s_.RunFor(seconds(15));
  EXPECT_EQ(Say(c_, {"DBSIZE"}), ":2\r\n");
}

TEST_F(OneRoundTest, ABackupWaitsForAnOpenVote) {
  WriteWith(b_, {"SET", "y", "second"});
  Isolate(a_);
  const api::ReadRootedBackup read{{{{1}, {0}}}};
  EXPECT_EQ(Decode<api::RootedPage>(s_.Ask(b_, read).values.at(0))->page.rows.size(), 2U);
}

TEST_F(OneRoundTest, AReportToAGatewayNamesAPartitionWithAnOpenVote) {
  WriteWith(b_, {"SET", "x", "new"});
  PreventTakeovers();
  std::vector<std::size_t> named;
  const Instant since = s_.cluster().at(Scenario::Gateway(1)).ClockAt(s_.now());
  s_.cluster().network().Watch([&](const Message& message) {
    const auto report = UnpackIf<local::SeenReport>(message.body);
    if (report && message.from == b_ && Instant(Duration(report->asked_at_us)) > since)
      named.push_back(report->hinted.size());
  });
  s_.RunFor(seconds(2));
  s_.cluster().network().Watch({});
  EXPECT_THAT(named, testing::AllOf(testing::Not(testing::IsEmpty()), testing::Each(1U)));
}

TEST_F(OneRoundTest, ReadsOfOtherKeysAndOfOneCopyDoNotWait) {
  WriteWith(b_, {"SET", "y", "new"});
  Isolate(a_);
  PreventTakeovers();
  EXPECT_THAT(QuorumRead(b_), ElementsAre("old"));
  EXPECT_EQ(s_.Get(b_, "y", {"last", {}, api::Level::kOne}).status, api::Status::kNotFound);
}

TEST_F(OneRoundTest, AVoteThatIsCastAgainStillHoldsItsReadsBack) {
  WriteWith(b_, {"SET", "x", "new"});
  Isolate(a_);
  LoseIf([](const Message& one) { return BringsRows(one) || IsVoteCall(one, VoteKind::kAccept); });
  EXPECT_EQ(s_.Get(c_, "x", in_last_).status, api::Status::kTimeout);
}

TEST_F(OneRoundTest, AVoterAppliesItsVoteBeforeItCastsTheNext) {
  WriteWith(b_, {"SET", "x", "new"});
  WriteWith(b_, {"SET", "y", "later"});
  Isolate(a_);
  PreventTakeovers();
  EXPECT_THAT(QuorumRead(c_), ElementsAre("new"));
}

TEST_F(OneRoundTest, AVoterDropsAVoteThatHasLost) {
  Isolate(a_);
  Begin(a_, {"SET", "x", "lost"});
  s_.RunFor(milliseconds(10));
  s_.Crash(a_);
  ASSERT_EQ(Say(b_, {"SET", "y", "won"}), "+OK\r\n");
  s_.Heal();
  s_.Restart(a_);
  s_.RunFor(seconds(10));
  EXPECT_EQ(Say(a_, {"GET", "x"}), Bulk("old"));
}

TEST_F(OneRoundTest, ATakeoverKeepsAVoteThatIsNotTheHighest) {
  WriteWithEach();
  Isolate(a_);
  EXPECT_EQ(Say(c_, {"MGET", "y", "x"}), "*2\r\n" + Bulk("later") + Bulk("new"));
}

TEST_F(OneRoundTest, TheFirstBarrierOfABallotDoesNotCountAVoterThatMissedTheTakeover) {
  WriteWithEach();
  Isolate(b_);
  s_.RunFor(seconds(5));  // c_ takes over with a_, because its vote stays open.
  s_.Heal();
  s_.Crash(a_);
  LoseIf([this](const Message& one) {
    // So b_ does not get far enough with a takeover of its own to outbid c_.
    const auto call = UnpackIf<local::BarrierCall>(one.body);
    return BringsRows(one) ||
           (one.from == b_ && call && call->kind == local::BarrierCall::Kind::kConfirm);
  });
  s_.SetRoom(b_, DiskRoom::kLow);  // So c_ stays the sequencer.
  s_.RunFor(seconds(3));
  EXPECT_EQ(Say(c_, {"GET", "x"}), Bulk("new"));
}

TEST_F(OneRoundTest, AllReplicasLosePowerBeforeTheyHaveSyncedAnyRow) {
  for (const char* key : {"x", "y", "z"}) ASSERT_EQ(Say(a_, {"SET", key, "new"}), "+OK\r\n");
  for (const ProcessId node : {a_, b_, c_}) s_.Crash(node);
  for (const ProcessId node : {a_, b_, c_}) s_.Restart(node);
  s_.RunFor(milliseconds(1500));
  EXPECT_THAT(s_.Get(c_, "z", in_last_).values, ElementsAre("new"));
  EXPECT_EQ(Say(c_, {"EXISTS", "x", "y", "z"}), ":3\r\n");
}

TEST_F(OneRoundTest, ALostDiskIsPulledAgainAfterItHasLearnedTheVotes) {
  WriteWithEach();
  s_.Crash(a_);
  s_.LoseDisk(a_);
  const auto is_late = [](const Message& one) {
    return BringsRows(one) || IsVoteCall(one, VoteKind::kTold);
  };
  LoseIf([=](const Message& one) { return is_late(one) || IsVoteCall(one, VoteKind::kPrepare); });
  s_.Restart(a_);
  s_.RunFor(seconds(5));
  LoseIf(is_late);
  s_.RunFor(seconds(15));
  LoseIf(BringsRows);
  s_.RunFor(seconds(3));
  Isolate(b_);
  EXPECT_THAT(QuorumRead(a_), ElementsAre("new"));
}

// A topology that is applied has at least 16 partitions.
class OneRoundOfAChangeTest : public OneRoundTest {
 protected:
  OneRoundOfAChangeTest() : OneRoundTest(4) {}
};

TEST_F(OneRoundOfAChangeTest, APartitionDoesNotMoveWhileAVoteOnItIsOpen) {
  WriteWith(b_, {"SET", "x", "new"});
  s_.Crash(a_);
  PreventTakeovers();
  topology::Topology next = s_.topology();
  next.epoch = {2};
  topology::Node& replaced =
      *std::ranges::find(next.regions[0].nodes, NodeId{a_.number}, &topology::Node::id);
  replaced.id = {4};
  replaced.name = "fourth";
  std::ranges::sort(next.regions[0].nodes, {}, &topology::Node::id);
  s_.Join(Scenario::Node(1, 4), next);
  const api::ClientAnswer applied = s_.Apply(c_, next);
  ASSERT_EQ(applied.status, api::Status::kOk) << applied.message;
  s_.RunFor(seconds(20));
  EXPECT_EQ(s_.cluster().ring({1}).stage(), topology::Stage::kStaging);
  LoseIf(BringsRows);
  s_.RunFor(seconds(30));
  EXPECT_NE(s_.cluster().ring({1}).stage(), topology::Stage::kStaging);
  Isolate(b_);
  EXPECT_THAT(QuorumRead(c_), ElementsAre("new"));
}

// A forwarder's report stands for the barrier.
class ReportsTest : public OneRoundTest {
 protected:
  // b_ has taken over and written x, and a_ still believes that it leads.
  void Depose() {
    Isolate(a_);
    ASSERT_EQ(Say(b_, {"SET", "x", "new"}), "+OK\r\n");
    LoseRows({a_});
    s_.Heal();
  }
};

TEST_F(ReportsTest, AReportTellsOfAHigherPromise) {
  Depose();
  s_.RunFor(seconds(2));
  EXPECT_EQ(Say(c_, {"GET", "x"}), Bulk("new"));
}

TEST_F(ReportsTest, TheSequencersOwnPromiseCountsToo) {
  Isolate(b_);
  s_.SetRoom(a_, DiskRoom::kLow);
  s_.RunFor(seconds(15));
  LoseIf(BringsRows);
  ASSERT_EQ(Say(c_, {"GET", "x"}), Bulk("old"));
  s_.SetRoom(a_, DiskRoom::kPlenty);
  LoseIf([](const Message& one) { return BringsRows(one) || Is<local::LiveGossip>(one); });
  ASSERT_EQ(Say(c_, {"SET", "x", "new"}), "+OK\r\n");
  s_.Heal();
  PreventTakeovers();
  s_.RunFor(seconds(3));
  LoseIf(BringsRows);
  EXPECT_EQ(Say(b_, {"GET", "x"}), Bulk("new"));
}

TEST_F(ReportsTest, AReportTellsOfAnAcknowledgedPut) {
  ASSERT_EQ(Say(b_, {"GET", "z"}), "$-1\r\n");
  LoseRows({a_});
  ASSERT_EQ(s_.Put(b_, "z", "put", in_last_).status, api::Status::kOk);
  EXPECT_EQ(Say(b_, {"GET", "z"}), Bulk("put"));
}

TEST_F(ReportsTest, AReportStandsOnlyForItsOwnCommand) {
  LoseRows({a_});
  s_.Pause(a_);
  Begin(b_, {"GET", "x"});
  s_.RunFor(milliseconds(5));
  ASSERT_EQ(s_.Put(b_, "z", "put", in_last_).status, api::Status::kOk);
  const LaterReply late = Begin(a_, {"GET", "z"});
  s_.Resume(a_);
  EXPECT_EQ(AwaitRedis(s_, late), Bulk("put"));
}

TEST_F(ReportsTest, ANodeThatHasLostItsDiskReportsNothing) {
  Depose();
  s_.Crash(b_);
  s_.LoseDisk(b_);
  LoseIf([](const Message& one) {
    return BringsRows(one) || Is<local::FillRows>(one) || IsVoteCall(one, VoteKind::kTold);
  });
  s_.Restart(b_);
  s_.RunFor(seconds(5));
  EXPECT_EQ(Say(b_, {"GET", "x"}), Bulk("new"));
}

TEST_F(ReportsTest, AnOldReportShowsNoHalfOfALaterSequencersBatch) {
  ASSERT_EQ(Say(b_, {"MSET", "{t}x", "one", "{t}y", "one"}), "+OK\r\n");
  std::optional<Message> forward;
  std::optional<local::Decided> notice;
  std::vector<Bytes> answers;
  LoseIf([&](const Message& message) {
    if (!forward && Is<local::Forward>(message)) forward = message;
    if (Is<local::Decided>(message)) notice = UnpackIf<local::Decided>(message.body);
    return message.to == a_ || message.from == a_;
  });
  ASSERT_THAT(Say(b_, {"MGET", "{t}x", "{t}y"}), testing::StartsWith("*2"));
  ASSERT_EQ(Say(b_, {"MSET", "{t}x", "two", "{t}y", "two"}), "+OK\r\n");
  notice.value().rows = {notice.value().rows[0].Decode()};
  LoseIf([&](const Message& message) {
    if (message.from == a_ && Is<local::Forwarded>(message)) answers.push_back(message.body);
    return Is<local::CatchUpRows>(message);
  });
  s_.cluster().at(a_).Deliver({b_, a_, local::Pack(*notice), forward.value().view});
  s_.cluster().at(a_).Deliver(*forward);
  s_.RunFor(milliseconds(500));
  LoseRows({});
  EXPECT_THAT(answers, ElementsAre(testing::Not(testing::HasSubstr("one"))));
}

}  // namespace
}  // namespace meridian::sim
