// Handlers on their second source of rows: quorum requests from the client's node.

#include "api/request_rules.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class InPartsTest : public RedisFixture {
 protected:
  InPartsTest() { merge.spans_slots = true; }

  Bytes SayInParts(const Bytes& line) {
    asked_.clear();
    return SayWithoutSteps(line, [this](std::size_t requests) { asked_.push_back(requests); });
  }

  std::vector<std::size_t> asked_;  // This has the number of requests of each round.
};

// Each @ stands for a key, each # for a member or field, and each % for a number.
// clang-format off
const std::vector<Bytes> kLinesInParts = {
    "SET @ %", "SET @ word", "SET @ % EX 1000", "SETEX @ 2000 word", "MSET @ % @ word", "GET @",
    "MGET @ @", "STRLEN @", "GETRANGE @ 0 1", "INCR @", "DECRBY @ %", "GETEX @ EX 3000", "DEL @ @",
    "EXISTS @ @", "TYPE @", "TTL @", "EXPIRE @ 4000", "EXPIRE @ 2500 GT", "EXPIRE @ -1",
    "PERSIST @", "RENAME @ @", "COPY @ @", "COPY @ @ REPLACE", "HSET @ # % # word", "HGET @ #",
    "HMGET @ # #", "HINCRBY @ # %", "HDEL @ # #", "HGETALL @", "HLEN @", "HEXISTS @ #",
    "SADD @ # #", "SREM @ # #", "SMEMBERS @", "SCARD @", "SMISMEMBER @ # #", "SUNION @ @ @",
    "SDIFF @ @", "SINTERCARD 2 @ @", "SUNIONSTORE @ @ @", "SINTERSTORE @ @ @", "ZADD @ % # % #",
    "ZADD @ GT CH % #", "ZSCORE @ #", "ZREM @ # #", "ZCARD @", "ZRANK @ #",
    "ZRANGE @ 0 -1 WITHSCORES", "ZREMRANGEBYRANK @ 0 0", "ZRANGESTORE @ @ 0 1",
    "ZUNIONSTORE @ 2 @ @", "ZINTER 2 @ @ WITHSCORES", "GETBIT @ %", "BITCOUNT @", "BITPOS @ 1",
    "BITFIELD_RO @ GET u8 %", "BITOP XOR @ @ @", "LCS @ @ IDX", "GEOADD @ % % #", "GEOPOS @ # #",
    "GEODIST @ # #", "GEOSEARCH @ FROMMEMBER # BYRADIUS 200 km WITHDIST",
    "GEORADIUS @ % % 200 km STORE @", "SORT_RO @ ALPHA DESC", "OBJECT ENCODING @",
    "MEMORY USAGE @", "PFADD @ # %", "PFCOUNT @ @", "PFMERGE @ @ @"};
// clang-format on

Bytes DrawLineInParts(Random& random) {
  Bytes line;
  for (const char c : random.Pick(kLinesInParts)) {
    const Bytes number = std::to_string(random.Below(c == '@' ? 5 : 3));
    line += c == '@' ? "{k}" + number : c == '#' ? 'm' + number : c == '%' ? number : Bytes(1, c);
  }
  return line;
}

TEST_F(InPartsTest, RandomCommandsGiveTheSameRepliesAsInSteps) {
  Random random(60);
  for (int i = 0; i < 3000; ++i) {
    const Bytes line = DrawLineInParts(random);
    const RedisCommand& command = *FindCommand(line.substr(0, line.find(' ')));
    const bool stays_whole = command.use == Use::kWrites && command.last_key == 1 &&
                             !command.Has(kHasItems) && !command.Has(kStoresByOption);
    Say("SELECT 0");
    const Bytes in_a_step = Say(line);
    Say("SELECT 1");
    ASSERT_EQ(stays_whole ? Say(line) : SayInParts(line), in_a_step)
        << "command " << i << ": " << line;
  }
}

// Lists and counters need a majority of the replicas, and a value does not.
TEST_F(InPartsTest, AValueIsReadWithoutARangeReadByAQuorum) {
  Say("SET a milk");
  EXPECT_EQ(SayInParts("GET a"), Text("milk"));
  EXPECT_THAT(asked_, testing::ElementsAre(1));
}

TEST_F(InPartsTest, TheRoundsOfACommandDoNotGrowWithItsWords) {
  Bytes keys;
  for (int i = 0; i < 200; ++i) keys += " {k}" + std::to_string(i);
  EXPECT_EQ(SayInParts("SADD s" + keys), Number(200));
  EXPECT_EQ(asked_.size(), 1U);
  EXPECT_THAT(SayInParts("MGET" + keys), testing::StartsWith("*200\r\n"));
  EXPECT_EQ(asked_.size(), 2U);
}

TEST_F(InPartsTest, ACopyInSeveralStepsKeepsTheDeadlinesOfFields) {
  for (int field = 1000; field < 4000; ++field)
    Say("HSETEX from EX 9000 FIELDS 1 " + std::to_string(field) + " v");
  EXPECT_EQ(Say("COPY from to"), Number(1));
  const auto deadline = [&](const Bytes& key) {
    return std::stoll(Say("HPEXPIRETIME " + key + " FIELDS 1 3999").substr(5));
  };
  EXPECT_EQ(deadline("to"), deadline("from"));
}

TEST_F(InPartsTest, SettingAFieldOrAScoreDeletesItsIncrements) {
  Say("HINCRBY h f 5\r\nZINCRBY z 5 m");
  EXPECT_EQ(SayInParts("HSET h f 1") + SayInParts("ZADD z 1 m"), Number(0) + Number(0));
  EXPECT_EQ(Say("HGET h f\r\nZSCORE z m"), Text("1") + Text("1"));
}

TEST_F(InPartsTest, WhatMustBeAtomicIsRefused) {
  for (const char* const line :
       {"SET a 1", "INCR a", "GETDEL a", "APPEND a x", "SPOP s", "ZPOPMIN z"}) {
    EXPECT_EQ(SayInParts(line), "-ERR large (over a limit)\r\n") << line;
  }
  EXPECT_THAT(Say("SMOVE a b m"), testing::StartsWith("-CROSSSLOT"));
  EXPECT_EQ(Say("ZMPOP 2 a b SIDEWAYS"), "-ERR syntax error\r\n");
  EXPECT_EQ(Say("DBSIZE"), Number(0));
}

TEST_F(InPartsTest, AnIncrementWithAnIdCountsOnceAndEndsWithItsString) {
  Say("SET n 10 EX 100");
  EXPECT_EQ(Say("MERIDIAN.INCRBY n 5 ID 0.a\r\nMERIDIAN.INCRBY n 5 ID 0.a"),
            Number(15) + Number(15));
  node.Pass(std::chrono::seconds(101));
  EXPECT_EQ(Say("GET n"), kNone);
}

}  // namespace
}  // namespace meridian::redis
