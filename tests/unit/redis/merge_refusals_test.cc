#include "redis/merge_refusals.h"

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class MergeRefusalsTest : public RedisFixture {
 protected:
  MergeRefusalsTest() { merge = {.is_strict = true, .refuses_winners = true}; }

  static auto NamesBothCures() {
    return testing::AllOf(testing::HasSubstr("`home`"), testing::HasSubstr("`merge: loose`"));
  }
};

TEST_F(MergeRefusalsTest, WhatPromisesOneWinnerIsRefusedAndWritesNothing) {
  for (const char* const line : {"SET k v NX",
                                 "set k v ex 9 xx",
                                 "SET k v GET",
                                 "SETNX k v",
                                 "MSETNX k v",
                                 "GETDEL k",
                                 "GETSET k v",
                                 "APPEND k v",
                                 "SETRANGE k 0 v",
                                 "SETBIT k 0 1",
                                 "BITFIELD k SET u8 0 1",
                                 "BITOP NOT k k",
                                 "HSETNX k f v",
                                 "HSETEX k FNX FIELDS 1 f v",
                                 "HGETDEL k FIELDS 1 f",
                                 "HEXPIRE k 9 NX FIELDS 1 f",
                                 "EXPIRE k 9 NX",
                                 "PEXPIREAT k 9 LT",
                                 "SPOP k",
                                 "ZPOPMIN k",
                                 "ZMPOP 1 k MIN",
                                 "SMOVE k {k}2 m",
                                 "RENAME k {k}2",
                                 "COPY k {k}2",
                                 "SUNIONSTORE k {k}2",
                                 "ZADD k CH NX 1 m",
                                 "ZADD k GT INCR 1 m",
                                 "GEOADD k XX 1 1 m",
                                 "GEORADIUS k 1 1 1 km STORE {k}2",
                                 "WATCH k"}) {
    EXPECT_THAT(Say(line), NamesBothCures()) << line;
  }
  EXPECT_EQ(Say("DBSIZE"), Number(0));
}

TEST_F(MergeRefusalsTest, WordsThatOnlyLookLikeConditionsAreNone) {
  for (const char* const line :
       {"SET nx get EX 9", "SET k nx KEEPTTL", "ZADD z 1 nx 2 xx", "ZADD z GT 3 incr",
        "HSETEX h EX 9 FIELDS 1 fnx get", "HEXPIRE h 9 FIELDS 1 nx", "GEOADD g 1 1 nx",
        "GEORADIUS g 1 1 1 km", "INCR n", "SADD s m", "DEL s", "EXPIRE n 9", "PFMERGE p {p}2"}) {
    EXPECT_THAT(Say(line), testing::Not(testing::StartsWith("-"))) << line;
  }
}

TEST_F(MergeRefusalsTest, ARefusedCommandAbortsItsTransaction) {
  EXPECT_THAT(Say("MULTI\r\nINCR k\r\nGETDEL k\r\nEXEC"), testing::HasSubstr("-EXECABORT"));
  EXPECT_EQ(Say("GET k"), kNone);
}

TEST_F(MergeRefusalsTest, ATransactionDoesNotRunWithoutItsRefusedWatch) {
  const Bytes transaction = "MULTI\r\nSET k 1\r\nEXEC";
  EXPECT_THAT(Say("WATCH k\r\n" + transaction), testing::EndsWith("*-1\r\n"));
  EXPECT_EQ(Say("GET k"), kNone);
  EXPECT_THAT(Say(transaction), testing::EndsWith("*1\r\n" + kOk));
}

TEST_F(MergeRefusalsTest, AScriptMayOnlyReadEvenIfItCatchesTheError) {
  Say("SET k 1");
  EXPECT_EQ(Say("EVAL \"return redis.call('get', KEYS[1])\" 1 k"), Text("1"));
  const Bytes catching = "EVAL \"redis.pcall('incr', KEYS[1]) return 'done'\" 1 k";
  EXPECT_THAT(Say(catching), NamesBothCures());
  EXPECT_THAT(Say("MULTI\r\nINCR k\r\n" + catching + "\r\nEXEC"), NamesBothCures());
  EXPECT_EQ(Say("GET k"), Text("1"));
}

TEST_F(MergeRefusalsTest, TheSequencerOfAnotherNodeIsToldToRefuseTheWritesOfScripts) {
  const Bytes sent = api::EncodeSlotProgram("db", {.forbids_script_writes = true}, {}, 0);
  EXPECT_EQ(sent, Bytes("\2db\4\0\0\0", 7));
  EXPECT_TRUE(api::DecodeSlotProgram(sent).value().forbids_script_writes);
}

TEST_F(MergeRefusalsTest, OneRegionHasWinnersButATransactionHasOneSlot) {
  merge = {.is_strict = true};
  EXPECT_EQ(Say("SET k v NX\r\nEVAL \"return redis.call('incr', KEYS[1])\" 1 n"), kOk + Number(1));
  EXPECT_THAT(Say("MULTI\r\nINCR a\r\nINCR b\r\nEXEC"), testing::HasSubstr("-CROSSSLOT"));
  EXPECT_EQ(Say("EXISTS a b"), Number(0));
}

TEST_F(MergeRefusalsTest, ADatabaseWithoutTheChoiceServesNoKeys) {
  merge = {.is_strict = true, .lacks_choice = true};
  EXPECT_THAT(Say("INCR k"), NamesBothCures());
  EXPECT_THAT(Say("GET k"), NamesBothCures());
  EXPECT_EQ(Say("PING"), "+PONG\r\n");
}

}  // namespace
}  // namespace meridian::redis
