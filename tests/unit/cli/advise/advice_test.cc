#include "cli/advise/advice.h"

#include "base/hash.h"
#include "cli/advise/key_segments.h"
#include "unit/cli/advise/sample_fixture.h"

namespace meridian::cli {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

class AdviceTest : public SampleFixture {
 protected:
  // It is an id as express-session makes them.
  static std::string RandomId(int number) {
    static constexpr ByteView kLetters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    std::string id;
    for (std::uint64_t i = 0; i < 32; ++i) id += kLetters[HashOf(std::to_string(number), i) % 64];
    return id;
  }

  const std::string limiter_ =
      "redis.call('set', KEYS[1], 0, 'EX', ARGV[2], 'NX') local consumed = redis.call('incrby', "
      "KEYS[1], ARGV[1]) local ttl = redis.call('pttl', KEYS[1]) if ttl == -1 then "
      "redis.call('expire', KEYS[1], ARGV[2]) end return {consumed, ttl}";
};

TEST_F(AdviceTest, ALineOfMonitorIsReadWithItsEscapes) {
  const auto line =
      ParseMonitorLine(R"x(1.5 [3 [::1]:4242] "set" "a] \"\xff" "... (7 more arguments)")x");
  ASSERT_TRUE(line);
  EXPECT_EQ(line->database, 3U);
  EXPECT_EQ(line->client, "[::1]:4242");
  EXPECT_THAT(line->words, ElementsAre("set", "a] \"\xff"));
  EXPECT_TRUE(line->lacks_words);
  for (const char* const other :
       {"", "PONG", R"(1.5 [x a] "get")", R"(1.5 [0 a] "get)", R"(] "a" [)"})
    EXPECT_FALSE(ParseMonitorLine(other)) << other;
}

TEST_F(AdviceTest, SegmentsEndWhereIdsBegin) {
  EXPECT_THAT(SegmentsOf("user:12:settings"), ElementsAre("user:"));
  EXPECT_THAT(SegmentsOf("rlflx:::ffff:10.0.0.1"), ElementsAre("rlflx:"));
  EXPECT_THAT(SegmentsOf("_kombu.binding.celery"), ElementsAre("_kombu.", "binding."));
  EXPECT_THAT(SegmentsOf("bull:{my-q}:wait"), ElementsAre("bull:", "{my-q}:"));
  EXPECT_THAT(SegmentsOf(":1:views.x"), ElementsAre(":1:", "views."));
  EXPECT_THAT(SegmentsOf("a\x1b[2J:b"), ElementsAre());
  EXPECT_THAT(SegmentsOf("a\xff:b"), ElementsAre());
}

TEST_F(AdviceTest, SessionsWithRandomIdsAreOnePrefix) {
  for (int i = 0; i < 5000; ++i) {
    const std::string key = "sess:" + RandomId(i);
    SeesAll({"set " + key + " x EX 86400", "get " + key, "expire " + key + " 86400"});
  }
  EXPECT_THAT(Verdicts(), ElementsAre("sess:* strict"));
  EXPECT_EQ(Entry("sess:*").evidence.RequestCount(), 15'000U);
  EXPECT_EQ(Entry("sess:*").decided_by, "EXPIRE, SET; GET");
}

TEST_F(AdviceTest, AnApplicationsOwnPrefixIsDividedEvenIfAllOfItCouldMerge) {
  SeesAll({"setex shop:sess:12 9 x", "setex shop:cache:page:12 9 x", "get shop:flags"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("shop:sess:* strict", "shop:cache:page:* strict",
                                               "shop:* (others) (strict)"));
}

TEST_F(AdviceTest, ALockBelowAPrefixKeepsAllOfThatInTheHome) {
  SeesAll({"setex sess:11 9 x", "setex sess:12 9 x", "set sess:lock:12 me NX PX 9",
           "setex cart:11 9 x", "setnx cart:11:lock me"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("sess:* no", "cart:* no"));
  EXPECT_EQ(Entry("sess:*").decided_by, "may be a lock: SET NX");
}

TEST_F(AdviceTest, DjangosKeysAreKnownByTheirNames) {
  SeesAll({"set :1:django.contrib.sessions.cachek3j9x0aaaaaaaaaaaaaaaaaaaaaaaaaa x NX PX 9",
           "get :1:views.decorators.cache.cache_page..GET.5d41402abc4b.en-us.UTC",
           "get :1:views.decorators.cache.cache_header..5d41402abc4b.en-us.UTC",
           "set :1:import-lock-17 x NX PX 9", "set :1:5d41402abc4b x PX 9"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre(":1:django.contrib.sessions.* loose",
                                               ":1:views.decorators.cache.* strict",
                                               ":1:import-lock-* no", ":1:* (others) (strict)"));
}

TEST_F(AdviceTest, DjangosSessionsAreNeverStrictEvenIfNobodyLogsIn) {
  SeesAll({"get :1:django.contrib.sessions.cachek3j9x0aaaaaaaaaaaaaaaaaaaaaaaaaa",
           "setex site:12 9 x",
           "get site:1:django.contrib.sessions.cachek3j9x0aaaaaaaaaaaaaaaaaaaaaaaaaa"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre(":1:django.contrib.sessions.* loose", "site:* no"));
}

TEST_F(AdviceTest, OfCeleryOnlyTheResultsMerge) {
  sample_.AddStoredKey(0, "_kombu.binding.celery", "set", -1);
  SeesAll({"brpop celery \"celery\\x06\\x163\" 1", "multi", "zadd unacked_index 1 t",
           "hset unacked t x", "exec", "multi", "setex celery-task-meta-5f0c7e1a-77aa 86400 x",
           "publish celery-task-meta-5f0c7e1a-77aa x", "exec"});
  EXPECT_THAT(Verdicts(),
              UnorderedElementsAre("celery no", "* (others) no", "unacked no", "unacked_* no",
                                   "_kombu.binding.* (strict)", "celery-task-meta-* strict"));
  EXPECT_THAT(Entry("unacked").partners, ElementsAre("unacked_*"));
}

TEST_F(AdviceTest, ACounterMergesOnlyIfItEndsSoonAndOnlyGoesUp) {
  ttls_ms_ = {{"global", -1}, {"seq:42", -1}, {"order:20270108", 86'000'000}};
  SeesAll({"hincrby global nextUid 1", "incr seq:41", "incr seq:42", "incr order:20270108",
           "incr hits:10.0.0.1", "incr seats:12", "incrby seats:12 -1", "incr mutex:12",
           "del mutex:12"});
  EXPECT_THAT(Verdicts(),
              UnorderedElementsAre("global no", "seq:* no", "order:* (strict)", "hits:* strict",
                                   "seats:* (strict)", "mutex:* (strict)"));
}

TEST_F(AdviceTest, AConditionIsHarmlessOnlyWithACountOfItsOwnKey) {
  SeesAll({"multi", "set rl:11 0 EX 9 NX"});
  Sees("set lock:11 me EX 9 NX", "b");
  SeesAll({"incrby rl:11 1", "pttl rl:11", "exec \"set rl:11\"", "incr hits:11",
           "expire hits:11 9 NX", "multi", "set f:{11}lock me NX", "incr f:{11}fence", "exec",
           "getdel token:11"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("rl:* loose", "lock:* no", "hits:* loose", "f:* no",
                                               "token:* (loose)"));
  EXPECT_EQ(Entry("rl:*").evidence.RequestCount(), 1U);
}

TEST_F(AdviceTest, WhatIsAtomicMustStayWithinASlotAndAPrefix) {
  SeesAll({"multi",
           "setex a:11 9 x",
           "setex a:12 9 x",
           "exec",
           "multi",
           "setex b:{11}x 9 x",
           "setex b:{11}y 9 x",
           "exec",
           "multi",
           "setex c:{11} 9 x",
           "setex d:{11} 9 x",
           "exec",
           "mset e:11 x f:11 x",
           "sadd g:11 x",
           "sunion g:11 g:12",
           "sadd h:11 x",
           "sunion h:11 i:11",
           "multi",
           "setex j:11 9 x",
           "select 1",
           "exec",
           "watch k:11",
           "multi",
           "del k:11",
           "exec",
           "multi",
           "zadd l:11 1 me",
           "zrank l:11 me",
           "exec"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("a:* no", "b:* strict", "c:* no", "d:* no",
                                               "e:* strict", "f:* strict", "g:* strict", "h:* no",
                                               "i:* no", "j:* no", "k:* (loose)", "l:* (strict)"));
  EXPECT_THAT(Entry("c:*").partners, ElementsAre("d:*"));
}

TEST_F(AdviceTest, WhatTheSampleCannotVouchForIsWithheld) {
  sample_.AddStoredKey(0, "user:next", "string", -1);
  sample_.AddStoredKey(0, "feed:12:items", "list", 9);
  sample_.AddStoredKey(0, "idle:12", "string", 9);
  SeesAll({"setex user:12 9 x", "setex feed:12 9 x", "get leader:12", "setex weight_12 9 1",
           "sort_ro ids BY weight_*", "setex fn:12 9 x", "fcall f 1 fn:12"});
  EXPECT_THAT(Verdicts(),
              UnorderedElementsAre("user:* (strict)", "feed:* no", "idle:* (strict)",
                                   "leader:* (strict)", "weight_* no", "ids (strict)", "fn:* no"));
  EXPECT_THAT(sample_.commands_not_offered(), ElementsAre("fcall"));
}

TEST_F(AdviceTest, AScriptIsJudgedByItsTextEvenIfThatComesLater) {
  const std::string lock =
      "for i, key in ipairs(KEYS) do if redis.call('exists', key) == 1 then return 0 end end "
      "for i, key in ipairs(KEYS) do redis.call('set', key, ARGV[1], 'PX', ARGV[2]) end";
  const std::string reader =
      "local key = KEYS[1] return redis.call('get', key) -- redis.call('del', key)";
  const std::string reentrant =
      "redis.call('hincrby', KEYS[1], ARGV[1], 1) redis.call('pexpire', KEYS[1], 9)";
  SeesAll({"evalsha " + io::redis::Sha1Of(limiter_) + " 1 rlflx:10.0.0.1 1 9",
           "evalsha " + Bytes(40, 'f') + " 1 unknown:11", "eval \"" + lock + "\" 1 app:mutex me 9",
           "eval \"" + reentrant + "\" 1 again:11 me", "setex app:page:11 9 x",
           "eval \"" + reader + "\" 1 app:page:11"});
  EXPECT_EQ(sample_.UnreadScripts().size(), 2U);
  sample_.AddScript(limiter_);
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("rlflx:* loose", "unknown:* no", "app:* (others) no",
                                               "again:* no", "app:page:* strict"));
  EXPECT_EQ(sample_.UnknownScripts(), 1U);
}

TEST_F(AdviceTest, AScriptThatCountsIsNoRateLimitOnSeveralKeysOrWithoutATtl) {
  const std::string fenced =
      "redis.call('set', KEYS[1], 1, 'NX', 'EX', 9) return redis.call('incr', KEYS[2])";
  ttls_ms_["rl:11"] = -1;
  SeesAll({"eval \"" + fenced + "\" 2 f:{11}lock f:{11}fence",
           "eval \"" + limiter_ + "\" 1 rl:11 1 9"});
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("f:* no", "rl:* no"));
}

TEST_F(AdviceTest, AScriptWithoutATextIsJudgedByAllThatRedisShowsOfIt) {
  const std::string limit = "evalsha " + Bytes(40, 'a');
  Sees(limit + " 1 rl:11");
  SeesAll({"pttl rl:11", "set rl:11 1 PX 9"}, "lua");
  Sees(limit + " 1 rl:11");
  SeesAll({"pttl rl:11", "incr rl:11"}, "lua");
  Sees("evalsha " + Bytes(40, 'd') + " 1 late:11 1");
  Sees("incr late:11", "lua");
  Sees("evalsha " + Bytes(40, 'd') + " 1 seats:11 -1");
  Sees("evalsha " + Bytes(40, 'b') + " 1 held:11 me");
  Sees("exists held:11", "lua");
  Sees("evalsha " + Bytes(40, 'c') + " 0");
  Sees("get hidden:11", "lua");
  Sees("setex hidden:11 9 x");
  EXPECT_THAT(Verdicts(), UnorderedElementsAre("rl:* loose", "late:* loose", "seats:* (loose)",
                                               "held:* (loose)", "hidden:* no"));
}

TEST_F(AdviceTest, AScriptThatBuildsKeysKeepsAllThatItMayReachInTheHome) {
  const std::string script = "local rcall = redis.call rcall('get', 'named:' .. ARGV[2])";
  SeesAll({"setex bull:mail:de:11 9 x", "setex given:11 9 x", "setex named:11 9 x",
           "setex sess:11 9 x", "eval \"" + script + "\" 1 bull:mail:wait given: secret:11"});
  EXPECT_THAT(Verdicts(),
              UnorderedElementsAre("bull:mail:* no", "given:* no", "named:* no", "sess:* strict"));
}

TEST_F(AdviceTest, OnlyThePlainestNamesOfKeysAreFollowed) {
  for (const char* const text :
       {"redis.call('get', KEYS[1] .. ':x')", "local k = KEYS[1] .. 'x' redis.call('get', k)",
        "local k = KEYS[1] k = ARGV[1] redis.call('get', k)", "redis.call(ARGV[1], KEYS[1])",
        "local k = KEYS[1] local function f(k) redis.call('get', k) end",
        "redis['call']('get', KEYS[1])", "KEYS[1] = 'x' redis.call('get', KEYS[1])",
        "redis.call('del', KEYS[1], unpack(ARGV))", "redis.call(", "redis.",
        "server.call('get', 'x\\"}) {
    ScriptEffects effects;
    ReadScript(text, effects);
    EXPECT_TRUE(effects.roams) << text;
  }
}

TEST_F(AdviceTest, AFloodOfKeysFillsNoMoreThanTheBoundsAndHidesNoLock) {
  const auto word = [](int number) {
    std::string letters = "www";
    for (; number != 0; number /= 26) letters += static_cast<char>('a' + number % 26);
    return letters;
  };
  for (int i = 0; i < 3000; ++i) Sees("setex user:" + word(i) + ":11 9 x");
  for (int i = 0; i < 30'000; ++i) {
    Sees("multi", std::to_string(i));
    Sees("get " + word(i % 5000) + ':' + word(i) + ":11", std::to_string(i));
  }
  Sees("set user:zoe:11 me NX");
  EXPECT_TRUE(Entry("user:*").evidence.Has(Finding::kLock));
  EXPECT_EQ(sample_.tree().size(), PrefixTree::kNodesMax);
  EXPECT_TRUE(std::ranges::none_of(Advice(), &PrefixAdvice::IsAdvised));
}

TEST_F(AdviceTest, CountersBeyondTheBoundAreNotTakenToExpire) {
  const Bytes long_id(4000, '7');
  for (std::size_t i = 0; i <= TrafficSample::kCheckedBytesMax / long_id.size(); ++i)
    sample_.AddLine(0, {}, {0, "a", {"incr", "n:" + std::to_string(i) + long_id}});
  EXPECT_THAT(Verdicts(), ElementsAre("n:* (strict)"));
  EXPECT_TRUE(Entry("n:*").evidence.Has(Finding::kUncheckedCounter));
}

}  // namespace
}  // namespace meridian::cli
