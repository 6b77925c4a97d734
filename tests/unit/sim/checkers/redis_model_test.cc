#include "sim/checkers/redis_model.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "redis/resp_parser.h"

namespace meridian::sim {
namespace {

class RedisModelTest : public ::testing::Test {
 protected:
  // Returns the replies, separated by bars, with errors cut down to their first word.
  std::string Replies(std::initializer_list<ByteView> lines) {
    std::string all;
    for (const ByteView line : lines) {
      RedisWords words = redis::SplitWords(line).value();
      if (words[0] == "EVAL") words[1] = kShiftScript;
      const std::string reply = ReplyToString(RunInModel(words, state_));
      all +=
          (all.empty() ? "" : "|") + (reply[0] == '-' ? reply.substr(0, reply.find(' ')) : reply);
    }
    return all;
  }

  RedisState state_;
};

TEST_F(RedisModelTest, SetObeysItsOptions) {
  EXPECT_EQ(Replies({"SET a x XX", "SET a x NX", "SET a y NX", "SET a z GET", "GETDEL a", "GET a"}),
            "$-1|+OK|$-1|$1 x|$1 z|$-1");
}

TEST_F(RedisModelTest, OnlyIntegersAreIncremented) {
  EXPECT_EQ(Replies({"INCR a", "INCRBY a -1", "GET a", "APPEND a x", "INCR a", "GET a"}),
            ":1|:0|$1 0|:2|-ERR|$2 0x");
  EXPECT_EQ(Replies({"HINCRBY h n 5", "HSET h m x", "HINCRBY h m 1", "HGETALL h"}),
            ":5|:1|-ERR|*4 $1 m $1 x $1 n $1 5");
}

TEST_F(RedisModelTest, OnlyAPlainSetReplacesAnotherType) {
  EXPECT_EQ(Replies({"SADD a m", "GET a", "HSET a m x", "SET a x GET", "SET a x NX", "TYPE a"}),
            ":1|-WRONGTYPE|-WRONGTYPE|-WRONGTYPE|$-1|+set");
  EXPECT_EQ(Replies({"SET a x", "TYPE a", "SCARD a"}), "+OK|+string|-WRONGTYPE");
}

TEST_F(RedisModelTest, AKeyEndsWithItsLastElement) {
  EXPECT_EQ(Replies({"SADD a m", "SADD a m", "EXPIRE a 9", "SREM a m", "EXISTS a", "SMEMBERS a"}),
            ":1|:0|:1|:1|:0|*0");
  EXPECT_EQ(Replies({"HSET a m x", "TTL a", "HDEL a m", "HGET a m"}), ":1|:-1|:1|$-1");
  EXPECT_TRUE(state_.empty());
}

TEST_F(RedisModelTest, EditsKeepATtlAndSetRemovesIt) {
  EXPECT_EQ(Replies({"EXPIRE a 9", "TTL a", "SET a 1 EX 9", "INCR a", "APPEND a x", "TTL a"}),
            ":0|:-2|+OK|:2|:2|:1");
  EXPECT_EQ(Replies({"SET a x", "PERSIST a", "EXPIRE a 9", "PERSIST a", "TTL a"}),
            "+OK|:0|:1|:1|:-1");
}

TEST_F(RedisModelTest, TheScriptMovesAStringToTheOtherKey) {
  EXPECT_EQ(Replies({"SADD b m", "EVAL s 2 b a x", "EVAL s 2 a b x", "EXISTS b"}),
            ":1|-WRONGTYPE|$-1|:0");
  EXPECT_EQ(Replies({"EVAL s 2 a b y", "GET a", "GET b"}), "$1 x|$1 y|$1 x");
}

}  // namespace
}  // namespace meridian::sim
