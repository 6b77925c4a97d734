// Short histories of a home that its checkers have to accept or reject.

#include <gmock/gmock.h>

#include "redis/resp_parser.h"
#include "sim/homes/delivery_checker.h"
#include "sim/homes/home_order_checker.h"
#include "sim/homes/home_wire.h"

namespace meridian::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

class HomeCheckersTest : public testing::Test {
 protected:
  HomeCheckersTest() {
    outages_.healed_at = now_;
    outages_.clock_least = outages_.clock_most = {};
  }

  // Each operation begins after the one before has ended. Without a reply, its outcome is unknown.
  HomeOp& Add(ByteView command, const Bytes& reply = {}, bool is_transaction = false) {
    HomeOp& op = history_.emplace_back();
    op.id = op.pipeline = history_.size() - 1;
    op.tag = "g";
    op.topic = topic_;
    op.start = 1;
    op.commands = {redis::SplitWords(command).value()};
    op.is_transaction = is_transaction;
    op.invoked = now_ += std::chrono::milliseconds(10);
    if (!reply.empty()) RecordHomeReply(op, now_ + std::chrono::milliseconds(5), reply);
    return op;
  }
  void EndWith(const RedisWords& elements) {
    Add("LRANGE q 0 -1", EncodeRedisCommand(elements)).is_final = true;
  }
  std::vector<std::string> Found() {
    Violations violations;
    HomeCoverage coverage;
    CheckDeliveries(history_, outages_, coverage, violations);
    CheckHomeOrder(history_, outages_, coverage, violations);
    return violations.list();
  }

  HomeTopic topic_ = HomeTopic::kQueues;
  Instant now_{std::chrono::hours(1)};
  HomeHistory history_;
  HomeOutages outages_;
};

TEST_F(HomeCheckersTest, AnUndeliveredPopMayHideAnElementForAWhile) {
  Add("RPUSH q e1 e2", ":2\r\n");
  Add("LPOP q");
  Add("LLEN q", ":1\r\n");
  EndWith({"e1", "e2"});
  EXPECT_THAT(Found(), IsEmpty());
}

TEST_F(HomeCheckersTest, ItMustNotKeepTheElement) {
  Add("RPUSH q e1 e2", ":2\r\n");
  Add("LPOP q");
  EndWith({"e2"});
  EXPECT_THAT(Found(), ElementsAre(StartsWith("lost: e1")));
}

TEST_F(HomeCheckersTest, NorPutItBackAtTheOtherEnd) {
  Add("RPUSH q e1 e2", ":2\r\n");
  Add("LPOP q");
  EndWith({"e2", "e1"});
  EXPECT_THAT(Found(), ElementsAre(StartsWith("not linearizable: ")));
}

TEST_F(HomeCheckersTest, AnElementIsDeliveredTwiceOnlyAfterAnOutage) {
  Add("RPUSH q e1", ":1\r\n");
  Add("LPOP q", ReplyOfText("e1"));
  Add("LPOP q", ReplyOfText("e1")).start = 2;
  EndWith({});
  EXPECT_THAT(Found(), ElementsAre(StartsWith("doubled: e1"), StartsWith("not linearizable: ")));
  outages_.clock_most = std::chrono::seconds(30);
  EXPECT_THAT(Found(), testing::SizeIs(2));
  outages_.clock_most = std::chrono::seconds(60);
  EXPECT_THAT(Found(), IsEmpty());
  outages_.clock_most = {};
  outages_.died_at[{ProcessId{}, 1}] = now_;
  EXPECT_THAT(Found(), IsEmpty());
}

TEST_F(HomeCheckersTest, TheOutageMustBeThatOfTheFirstDelivery) {
  Add("RPUSH q e1", ":1\r\n");
  Add("LPOP q", ReplyOfText("e1"));
  Add("LPOP q", ReplyOfText("e1")).start = 2;
  EndWith({});
  outages_.died_at[{ProcessId{}, 2}] = now_;
  EXPECT_THAT(Found(), ElementsAre(StartsWith("not linearizable: ")));
}

TEST_F(HomeCheckersTest, AnOutcomeIsUnknownOnlyAfterTheWholePatience) {
  HomeOp& push = Add("RPUSH q e1", "-ERR perhaps done: the home has not answered\r\n");
  EXPECT_THAT(Found(), ElementsAre(StartsWith("given up: ")));
  push.ended = push.invoked + std::chrono::seconds(30);
  EXPECT_THAT(Found(), ElementsAre(StartsWith("given up: "))) << "no fault lasted so long";
  outages_.healed_at = push.ended;
  EXPECT_THAT(Found(), IsEmpty());
}

TEST_F(HomeCheckersTest, AnIncrementCountsOnce) {
  topic_ = HomeTopic::kCounter;
  Add("INCR n", ":1\r\n");
  Add("INCR n");
  HomeOp& read = Add("GET n", ReplyOfText("2"));
  read.is_final = true;
  EXPECT_THAT(Found(), IsEmpty());
  for (const char* const value : {"0", "3"}) {
    read.replies = {ReplyOfText(value)};
    EXPECT_THAT(Found(), ElementsAre(StartsWith("miscounted: ")));
  }
}

TEST_F(HomeCheckersTest, ATransactionIsAbortedJustIfItsWatchedKeyWasWritten) {
  topic_ = HomeTopic::kValues;
  for (const bool is_written : {false, true}) {
    for (const bool is_aborted : {false, true}) {
      history_.clear();
      Add("SET a 1", "+OK\r\n");
      Add("WATCH a", "+OK\r\n");
      Add(is_written ? "SET a 2" : "SET b 2", "+OK\r\n");
      Add(is_written ? "SET a 1" : "SET b 1", "+OK\r\n");
      Add("SET b 3", is_aborted ? "*-1\r\n" : "*1\r\n+OK\r\n", true).watch = 1;
      EXPECT_EQ(Found().empty(), is_written == is_aborted) << is_written << is_aborted;
    }
  }
}

TEST_F(HomeCheckersTest, AWatchedKeyThatWasCreatedAndRemovedAbortsItToo) {
  topic_ = HomeTopic::kValues;
  for (const bool is_aborted : {false, true}) {
    history_.clear();
    Add("WATCH a", "+OK\r\n");
    Add("SET a 1", "+OK\r\n");
    Add("DEL a", ":1\r\n");
    Add("SET b 3", is_aborted ? "*-1\r\n" : "*1\r\n+OK\r\n", true).watch = 0;
    EXPECT_EQ(Found().empty(), is_aborted);
  }
}

TEST_F(HomeCheckersTest, AGroupGetsEachEntryOfAStreamOnce) {
  const Bytes entry =
      "*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n5-0\r\n" + EncodeRedisCommand({"field", "x1"});
  Add("XADD s * field x1", ReplyOfText("5-0"));
  Add("XREADGROUP GROUP all one COUNT 1 STREAMS s >", entry);
  EXPECT_THAT(Found(), IsEmpty());
  Add("XREADGROUP GROUP all two COUNT 1 STREAMS s >", entry);
  EXPECT_THAT(Found(), ElementsAre(StartsWith("not linearizable: ")));
}

TEST_F(HomeCheckersTest, ALargeElementHasToComeBackWhole) {
  const Bytes large = OnHomeWire({"RPUSH", "q", "~e1"})[2];
  EXPECT_GT(large.size(), 900U);
  EXPECT_THAT(Add("LPOP q", ReplyOfText(large)).Shown(), ElementsAre("~e1"));
  EXPECT_THAT(Add("LPOP q", ReplyOfText(large.substr(1))).Shown(), IsEmpty());
}

}  // namespace
}  // namespace meridian::sim
