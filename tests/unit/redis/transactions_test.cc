// MULTI, scripts, and ends of whole keys, against a whole node.

#include <gmock/gmock.h>

#include "redis/lua/lua_script.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

class TransactionsTest : public RedisFixture {
 protected:
  Bytes Eval(const Bytes& script) { return Send(Texts({"EVAL", script, "1", "k", "7"})); }
  void Wait(int seconds) { node.Pass(std::chrono::seconds(seconds)); }
};

TEST_F(TransactionsTest, CommandsSeeThoseBeforeThemInOneRequest) {
  EXPECT_THAT(Say("MULTI\r\nSET a 5\r\nPING\r\nINCR a\r\nSADD a x\r\nSADD {a}s x\r\nEXEC"),
              EndsWith("+QUEUED\r\n*5\r\n" + kOk + "+PONG\r\n" + Number(6) + kWrong + Number(1)));
  EXPECT_EQ(turns, 1);
  EXPECT_EQ(Say("GET a\r\nSMEMBERS {a}s"), Text("6") + Texts({"x"}));
}

TEST_F(TransactionsTest, OneThatIsRefusedSpoilsAll) {
  EXPECT_THAT(Say("MULTI\r\nSET a 5\r\nLPUSH l x\r\nEXEC"), HasSubstr("-EXECABORT"));
  EXPECT_EQ(Say("GET a\r\nEXEC"), kNone + "-ERR EXEC without MULTI\r\n");
}

TEST_F(TransactionsTest, AWatchedKeyThatChangesOrEndsStopsIt) {
  EXPECT_THAT(Say("WATCH a\r\nSET a 1 EX 1\r\nMULTI\r\nSET a 2\r\nEXEC"), EndsWith("*-1\r\n"));
  Say("WATCH a");
  Wait(2);
  EXPECT_THAT(Say("MULTI\r\nSET a 2\r\nEXEC\r\nGET a"), EndsWith("*-1\r\n" + kNone));
  EXPECT_THAT(Say("WATCH a\r\nMULTI\r\nSET a 2\r\nEXEC"), EndsWith("*1\r\n" + kOk));
}

TEST_F(TransactionsTest, OnlyRowsLimitTheNumberOfItsKeys) {
  std::vector<Bytes> words{"MSETNX"};
  for (int i = 0; i < 10'100; ++i) words.insert(words.end(), {"{a}" + std::to_string(i), "1"});
  EXPECT_EQ(Send(Texts(words)), Number(1));
}

TEST_F(TransactionsTest, SeveralSlotsGoInStepsUnlessWatchedOrACluster) {
  const Bytes both = "MULTI\r\nSET a 1\r\nSET b 2\r\nMGET a b\r\nEXEC";
  EXPECT_THAT(Say(both), EndsWith(kOk + kOk + Texts({"1", "2"})));
  EXPECT_THAT(Say("WATCH a\r\n" + both), HasSubstr("-CROSSSLOT"));
  around.is_cluster = [] { return true; };
  EXPECT_THAT(Say(both), HasSubstr("-CROSSSLOT"));
}

TEST_F(TransactionsTest, OfALargeSetMoreIsReadAsItIsNeeded) {
  std::vector<Bytes> words = {"SADD", "k"};
  for (int i = 0; i < 700; ++i) words.push_back(std::to_string(i));
  Send(Texts(words));
  EXPECT_EQ(Eval("return redis.call('sadd', KEYS[1], 699, 700) + redis.call('scard', KEYS[1])"),
            Number(702));
  EXPECT_EQ(Say("SCARD k"), Number(701));
}

TEST_F(TransactionsTest, ALimitOfRequestsBeginsAnewInEachWindow) {
  const Bytes limit =
      "redis.call('set', KEYS[1], 0, 'EX', ARGV[1], 'NX') return {redis.call('incr', KEYS[1]), "
      "redis.call('ttl', KEYS[1])}";
  for (int window = 0; window < 7; ++window, Wait(5)) {
    EXPECT_EQ(Eval(limit), "*2\r\n:1\r\n:7\r\n");
    Wait(3);
    EXPECT_EQ(Say("INCR k"), Number(2));
    EXPECT_EQ(Eval(limit), "*2\r\n:3\r\n:4\r\n");
  }
  EXPECT_EQ(Say("DBSIZE"), Number(0));
}

TEST_F(TransactionsTest, WhatWasEmptiedOrHasEndedBeginsWithoutAnEnd) {
  for (const Bytes gone : {"DEL h", "HDEL h a", "PEXPIRE h 1"}) {
    Say("DEL h\r\nHSET h a 1\r\nEXPIRE h 5\r\n" + gone);
    Wait(1);
    EXPECT_EQ(Say("HSET h b 2\r\nTTL h\r\nHKEYS h"), Number(1) + Number(-1) + Texts({"b"})) << gone;
  }
}

TEST_F(TransactionsTest, ARenamedKeyKeepsItsEndAlsoInAnotherSlot) {
  merge.spans_slots = true;
  Say("HSET a f 1\r\nHINCRBY a f 2\r\nEXPIRE a 50\r\nSET b old\r\nRENAME a {a}2\r\nRENAME {a}2 b");
  EXPECT_EQ(Say("HGETALL b\r\nTTL b\r\nDBSIZE"), Texts({"f", "3"}) + Number(50) + Number(1));
}

TEST_F(TransactionsTest, OfTwoTypesTheLaterIsShownAndBothAreKept) {
  Say("SET k text");
  Wait(1);
  node.Answer(api::EncodeCommand(api::Put{{"first", "k", {}, api::MemberElement("x")}}));
  EXPECT_EQ(Say("TYPE k\r\nSADD k y\r\nGET k\r\nHLEN k"),
            "+set\r\n" + Number(1) + Text("text") + kWrong);
}

TEST_F(TransactionsTest, AnIncrementWithAnIdCountsOnce) {
  for (int i = 0; i < 2; ++i) EXPECT_EQ(Say("MERIDIAN.INCRBY k 5 ID 0.order"), Number(5));
  EXPECT_THAT(Say("MERIDIAN.INCRBY k 5 ID 17.order"),
              HasSubstr("generation of this id has expired"));
}

TEST_F(TransactionsTest, ScriptsAreKnownByTheirDigest) {
  const Bytes by_digest = "EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0";
  EXPECT_THAT(Say(by_digest), HasSubstr("-NOSCRIPT"));
  EXPECT_EQ(Say("EVAL 'return 1' 0\r\n" + by_digest), Number(1) + Number(1));
}

TEST_F(TransactionsTest, AScriptThatIsStoppedHasWrittenNothing) {
  for (const auto& [greed, limit] : std::vector<std::pair<Bytes, Bytes>>{
           {"while true do pcall(function() while true do end end) end", "100 million steps"},
           {"local s = 'x' while true do s = s .. s end", "it grows with --memory"}}) {
    EXPECT_THAT(Eval("redis.call('set', KEYS[1], 1) " + greed), HasSubstr(limit));
    EXPECT_EQ(Say("GET k"), kNone);
  }
}

TEST_F(TransactionsTest, AScriptStaysInItsSandboxAndItsSlot) {
  for (const Bytes script :
       {"os.exit()", "loadstring('')", "\033Lua", "unpack({}, 0, 2^31 - 1)",
        "string.rep('a', 999):match('.-.-.-.-.-b')", "local t = {} t[1] = t return t",
        "redis.call('get', 'other')", "redis.call('keys', '*')", "redis.call()",
        "redis.call('eval', 'return 1', 0)", "error({})"}) {
    EXPECT_THAT(Eval(script), testing::StartsWith("-ERR")) << script;
  }
  EXPECT_THAT(Send(Texts({"EVAL_RO", "redis.call('del', 'k')", "1", "k"})), HasSubstr("read-only"));
  EXPECT_EQ(Eval("return {redis.call('get', 'k'), ('a:12'):match(':(%d+)'), 3.9}"),
            "*3\r\n" + kNone + Text("12") + Number(3));
}

TEST_F(TransactionsTest, WhatRedisWouldDoAndIsRefusedHereTakesAllAlong) {
  for (const Bytes call : {"'subscribe', 'c'", "'lpush', 'k', 1", "'get', 'other'"}) {
    EXPECT_THAT(Eval("redis.call('set', 'k', 1) redis.call(" + call + ")"),
                HasSubstr("nothing was written"));
  }
  EXPECT_THAT(Say("INCR k\r\nSET k 5 EX 9223372036854775807\r\nGET k"), EndsWith(Text("1")));
}

TEST_F(TransactionsTest, AReadBehindAWatchWaitsForIt) {
  Say("SET a text");
  turns = 0;
  Say("WATCH a\r\nGET a");
  EXPECT_EQ(turns, 2);
}

TEST_F(TransactionsTest, WorkThatCannotBeStoppedIsRefusedBefore) {
  EXPECT_THAT(Eval("return ('a'):rep(1e5):gsub('', ('%0'):rep(1e5))"), HasSubstr("too long"));
  EXPECT_EQ(Eval("return (('a'):rep(999) .. '1-2-3-4-5'):find('1-2-3-4-5', 1, true)"),
            Number(1000));
  std::vector<Bytes> words(2000, "f");
  words[0] = "HMGET";
  words[1].resize(90'000);
  EXPECT_THAT(Send(Texts(words)), HasSubstr("the key has 90000 bytes"));
}

}  // namespace
}  // namespace meridian::redis
