#include "sim/checkers/redis_checker.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace meridian::sim {
namespace {

class RedisCheckerTest : public ::testing::Test {
 protected:
  RedisCheckerTest() { history_.tags["t"] = {RegionId{1}}; }

  static Instant Millisecond(int ms) { return Instant(std::chrono::milliseconds(ms)); }

  // Several commands are a transaction. Operations that begin together are one pipeline.
  void Add(int from_ms, int to_ms, std::vector<RedisWords> commands, const Bytes& reply) {
    RedisOp& op = history_.ops.emplace_back();
    op.id = history_.ops.size() - 1;
    op.pipeline = static_cast<std::size_t>(from_ms);
    op.tag = "t";
    op.is_transaction = commands.size() > 1;
    op.commands = std::move(commands);
    op.invoked = Millisecond(from_ms);
    op.Record(Millisecond(to_ms), reply + "\r\n");
  }
  bool Passes() {
    Violations violations;
    RedisChecker checker(history_);
    checker.Check({1}, violations);
    coverage_ = checker.Coverage();
    return violations.empty();
  }

  RedisHistory history_;
  RedisCoverage coverage_;
};

TEST_F(RedisCheckerTest, TwoIncrementsCannotReturnTheSameNumber) {
  Add(0, 10, {{"INCR", "a"}}, ":2");
  Add(1, 10, {{"INCR", "a"}}, ":1");
  EXPECT_TRUE(Passes());
  Add(2, 10, {{"INCR", "a"}}, ":2");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, APipelineKeepsItsOrderAcrossAnUnknownOutcome) {
  Add(0, 10, {{"INCR", "a"}}, ":2");
  Add(0, 10, {{"DEL", "b"}}, "-ERR perhaps done: no answer");
  Add(0, 10, {{"INCR", "a"}}, ":1");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AWriteThatIsPerhapsDoneMayAppearLater) {
  Add(0, 10, {{"INCR", "a"}}, "-ERR perhaps done: no answer");
  Add(0, 10, {{"EXISTS", "a"}}, ":0");
  Add(20, 30, {{"EXISTS", "a"}}, ":1");
  EXPECT_TRUE(Passes());
}

TEST_F(RedisCheckerTest, ARefusedWriteMustNotAppear) {
  Add(0, 10, {{"INCR", "a"}}, "-ERR no majority; try again");
  Add(20, 30, {{"EXISTS", "a"}}, ":1");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, WrongTypeIsAResultThatMustBeExplained) {
  Add(0, 10, {{"GET", "a"}}, "-WRONGTYPE Operation against a key holding the wrong kind of value");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, HalfATransactionIsNeverSeen) {
  Add(0, 10, {{"INCR", "a"}, {"INCR", "b"}}, "-ERR perhaps done: no answer");
  Add(20, 30, {{"EXISTS", "a"}, {"EXISTS", "b"}}, "*2\r\n:1\r\n:0");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AnyRemainingTimeCountsAsATtl) {
  Add(0, 10, {{"SET", "a", "x", "EX", "900"}, {"TTL", "a"}}, "*2\r\n+OK\r\n:899");
  EXPECT_TRUE(Passes());
  Add(20, 30, {{"TTL", "a"}}, ":-1");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AKeyMustNotExpireEarly) {
  Add(0, 10, {{"SET", "a", "x", "PX", "100"}}, "+OK");
  Add(80, 90, {{"EXISTS", "a"}}, ":0");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AKeyMustNotOutliveItsTtl) {
  Add(0, 10, {{"SADD", "a", "m"}, {"PEXPIRE", "a", "100"}}, "*2\r\n:1\r\n:1");
  Add(105, 108, {{"EXISTS", "a"}}, ":1");
  EXPECT_TRUE(Passes());
  EXPECT_EQ(coverage_.expiries, 1U);
  Add(115, 120, {{"EXISTS", "a"}}, ":1");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AnExpiredKeyMustNotReturn) {
  Add(0, 10, {{"SET", "a", "x", "PX", "100"}}, "+OK");
  Add(101, 102, {{"EXISTS", "a"}}, ":0");
  EXPECT_TRUE(Passes());
  Add(103, 104, {{"EXISTS", "a"}}, ":1");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, AReplacedTtlMustNotEndItsKey) {
  Add(0, 10, {{"SET", "a", "x", "PX", "100"}}, "+OK");
  Add(20, 30, {{"PEXPIRE", "a", "500"}}, ":1");
  Add(200, 210, {{"EXISTS", "a"}}, ":0");
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, ATagIsJudgedOnlyUpToItsFirstFallback) {
  Add(0, 50, {{"INCR", "a"}}, ":7");
  Add(1, 10, {{"INCR", "a"}}, ":2");
  Add(30, 40, {{"INCR", "a"}}, ":2");
  history_.tags["t"].first_fallback = Millisecond(20);
  EXPECT_TRUE(Passes());
  EXPECT_EQ(coverage_.sent, 3U);
  EXPECT_EQ(coverage_.judged, 1U);
  history_.tags["t"].first_fallback = Millisecond(45);
  EXPECT_FALSE(Passes());
}

TEST_F(RedisCheckerTest, ALinearizableNamespaceMustNotFallBack) {
  history_.is_linearizable = true;
  history_.tags["t"].first_fallback = Millisecond(20);
  EXPECT_FALSE(Passes());
}

}  // namespace
}  // namespace meridian::sim
