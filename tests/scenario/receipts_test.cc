// A forwarded write whose sequencer fails is tried again, and runs once.

#include <gmock/gmock.h>

#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The parameter is the place of the client's node in the preference list. The last is no replica.
class ReceiptsTest : public ThreeReplicas, public testing::WithParamInterface<std::size_t> {
 protected:
  ReceiptsTest() : ThreeReplicas(4) { EXPECT_EQ(Say(entry_, {"INCR", "n"}), ":1\r\n"); }

  // The command has run at a_, whose answer is lost.
  LaterReply RunUnanswered(const RedisWords& words) {
    Lose<local::Forwarded>({entry_});
    LaterReply reply = Begin(entry_, words);
    s_.RunFor(milliseconds(50));
    LoseRows({});
    return reply;
  }

  const ProcessId entry_ = Primary(GetParam());
};

TEST_P(ReceiptsTest, AWriteThatNeverReachedTheDeadSequencerRunsWithinASecond) {
  s_.Crash(a_);
  const LaterReply reply = Begin(entry_, {"INCR", "n"});
  s_.RunFor(seconds(1));
  EXPECT_EQ(*reply, ":2\r\n");
}

TEST_P(ReceiptsTest, AWriteThatItHasRunIsAnsweredFromItsReceiptWithinASecond) {
  const LaterReply reply = RunUnanswered({"INCR", "n"});
  ASSERT_EQ(Say(a_, {"INCR", "n"}), ":3\r\n");
  s_.Crash(a_);
  s_.RunFor(milliseconds(900));
  EXPECT_EQ(*reply, ":2\r\n");
  EXPECT_EQ(Say(entry_, {"GET", "n"}), Bulk("3"));
}

TEST_P(ReceiptsTest, AReceiptSurvivesTheRestartOfAllReplicasButTheClients) {
  const LaterReply reply = RunUnanswered({"INCR", "n"});
  for (const ProcessId node : {a_, b_, c_}) {
    if (node == entry_) continue;
    s_.Crash(node);
    s_.Restart(node);
  }
  EXPECT_EQ(AwaitRedis(s_, reply), ":2\r\n");
  EXPECT_EQ(Say(entry_, {"GET", "n"}), Bulk("2"));
}

// A node drops what comes before it has begun. Its other answers then keep it from seeming silent.
TEST_P(ReceiptsTest, AWriteThatARestartHasLostIsTriedAgainUnderLoad) {
  s_.RunFor(seconds(70));  // A restart within a minute of the last one would wait.
  ASSERT_EQ(Say(entry_, {"INCR", "n"}), ":2\r\n");
  Lose<local::Forward>({a_});
  const LaterReply reply = Begin(entry_, {"INCR", "n"});
  s_.RunFor(milliseconds(5));
  s_.Crash(a_);
  s_.Restart(a_);
  LoseRows({});
  for (int i = 0; i < 50; ++i) {
    Begin(entry_, {"GET", "x"});
    s_.RunFor(milliseconds(20));
  }
  EXPECT_EQ(*reply, ":3\r\n");
}

TEST_P(ReceiptsTest, ALargeAnswerIsLostButItsCommandIsNotRepeated) {
  ASSERT_EQ(Say(entry_, {"SET", "x", Bytes(5000, 'v')}), "+OK\r\n");
  const LaterReply reply = RunUnanswered({"GETSET", "x", "mine"});
  ASSERT_EQ(Say(a_, {"SET", "x", "later"}), "+OK\r\n");
  s_.Crash(a_);
  s_.RunFor(seconds(1));
  EXPECT_THAT(*reply, testing::StartsWith("-ERR perhaps done: it has run"));
  EXPECT_EQ(Say(entry_, {"GET", "x"}), Bulk("later"));
}

TEST_P(ReceiptsTest, ASequencerThatWakesUpDoesNotRunAWriteAgain) {
  s_.Pause(a_);
  EXPECT_EQ(Say(entry_, {"INCR", "n"}), ":2\r\n");
  EXPECT_EQ(Say(entry_, {"INCR", "n"}), ":3\r\n");
  s_.Resume(a_);
  s_.RunFor(seconds(1));
  EXPECT_EQ(Say(a_, {"GET", "n"}), Bulk("3"));
}

TEST_P(ReceiptsTest, NorOneThatWasToldThatItsConditionFailed) {
  s_.Pause(a_);
  EXPECT_EQ(Say(entry_, {"SETNX", "n", "mine"}), ":0\r\n");
  EXPECT_EQ(Say(entry_, {"DEL", "n"}), ":1\r\n");
  s_.Resume(a_);
  s_.RunFor(seconds(1));
  EXPECT_EQ(Say(a_, {"GET", "n"}), "$-1\r\n");
}

TEST_P(ReceiptsTest, VotesHoldOnlyTheReceiptsOfUnansweredCommands) {
  const auto most_receipts = [&] {
    std::size_t most = 0;
    LoseIf([&](const Message& message) {
      const auto call = UnpackIf<local::VoteCall>(message.body);
      if (call) most = std::max(most, call->vote.chain.receipts.size());
      return false;
    });
    for (int i = 0; i < 100; ++i) EXPECT_THAT(Say(entry_, {"INCR", "n"}), testing::StartsWith(":"));
    LoseRows({});
    return most;
  };
  EXPECT_EQ(most_receipts(), 1U);
  if (entry_ == b_) return;
  s_.Cut(entry_, a_);
  s_.Cut(a_, entry_);
  s_.RunFor(seconds(1));
  EXPECT_LE(most_receipts(), 2U) << "b_ passes commands and acks on";
}

INSTANTIATE_TEST_SUITE_P(AtEachNode, ReceiptsTest, testing::Values(1, 2, 3));

}  // namespace
}  // namespace meridian::sim
