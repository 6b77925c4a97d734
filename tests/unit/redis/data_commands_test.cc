// Commands about data, against a whole node: each line is what a client of Redis would send.

#include <set>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using RedisDataTest = RedisFixture;

TEST_F(RedisDataTest, AStringIsSetReadAndDeleted) {
  EXPECT_EQ(Say("GET a"), kNone);
  EXPECT_EQ(Say("SET a milk"), kOk);
  EXPECT_EQ(Say("GET a"), Text("milk"));
  EXPECT_EQ(Say("STRLEN a"), Number(4));
  EXPECT_EQ(Say("GETRANGE a 1 -2"), Text("il"));
  EXPECT_EQ(Say("DEL a a b"), Number(1));
  EXPECT_EQ(Say("EXISTS a"), Number(0));
}

TEST_F(RedisDataTest, AStringCountsOnFromWhatWasSet) {
  EXPECT_EQ(Say("INCR a"), Number(1));
  EXPECT_EQ(Say("SET a 10"), kOk);
  EXPECT_EQ(Say("GET a"), Text("10")) << "what was counted before is replaced";
  EXPECT_EQ(Say("INCRBY a 5"), Number(15));
  EXPECT_EQ(Say("DECR a"), Number(14));
  EXPECT_EQ(Say("DECRBY a 20"), Number(-6));
  EXPECT_EQ(Say("GET a"), Text("-6"));
  EXPECT_EQ(Say("MGET a b"), "*2\r\n" + Text("-6") + kNone);
  EXPECT_EQ(Say("TYPE a"), "+string\r\n");
  EXPECT_EQ(Say("DEL a"), Number(1));
  EXPECT_EQ(Say("GET a"), kNone);
  EXPECT_EQ(Say("INCR a"), Number(1));
}

TEST_F(RedisDataTest, OnlyWholeNumbersAreCounted) {
  Say("SET a milk");
  EXPECT_EQ(Say("INCR a"), "-ERR value is not an integer or out of range\r\n");
  EXPECT_EQ(Say("INCRBY a x"), "-ERR value is not an integer or out of range\r\n");
  Say("SET a 9223372036854775807");
  EXPECT_EQ(Say("INCR a"), "-ERR increment or decrement would overflow\r\n");
}

TEST_F(RedisDataTest, AStringEndsWhenItWasToldTo) {
  EXPECT_EQ(Say("SET a milk EX 10"), kOk);
  EXPECT_EQ(Say("TTL a"), Number(10));
  EXPECT_EQ(Say("PTTL a"), Number(10'000));
  EXPECT_EQ(Say("SETEX b 100 tea"), kOk);
  EXPECT_EQ(Say("PSETEX c 100 tea"), kOk);
  node.Pass(std::chrono::seconds(11));
  EXPECT_EQ(Say("GET a"), kNone);
  EXPECT_EQ(Say("TTL a"), Number(-2));
  EXPECT_EQ(Say("EXISTS a b c"), Number(1));
  Say("SET b milk");
  EXPECT_EQ(Say("TTL b"), Number(-1)) << "a plain SET takes the end away";
}

TEST_F(RedisDataTest, AnInstantThatHasPassedDeletes) {
  Say("SET a milk");
  EXPECT_EQ(Say("SET a tea EXAT 1"), kOk);
  EXPECT_EQ(Say("EXISTS a"), Number(0));
  EXPECT_EQ(Say("SET a tea EX 0"), "-ERR invalid expire time in 'set' command\r\n");
  EXPECT_EQ(Say("SET a tea EX x"), "-ERR value is not an integer or out of range\r\n");
  EXPECT_EQ(Say("SET a tea EX"), "-ERR syntax error\r\n");
}

TEST_F(RedisDataTest, WhatIsCountedEndsWithItsString) {
  EXPECT_EQ(Say("SET a 1 EX 10\r\nINCR a"), kOk + Number(2));
  node.Pass(std::chrono::seconds(10));
  EXPECT_EQ(Say("GET a"), kNone);
}

TEST_F(RedisDataTest, ValuesAreEditedAndKeepTheirEnd) {
  EXPECT_EQ(
      Say("SET a 1 EX 9\r\nINCR a\r\nAPPEND a 0\r\nSETRANGE a 0 3\r\nINCRBYFLOAT a .5\r\nTTL a"),
      kOk + Number(2) + Number(2) + Number(2) + Text("30.5") + Number(9));
  EXPECT_EQ(Say("HSETNX h f 1\r\nHSETNX h f 2\r\nHINCRBYFLOAT h f 1e1\r\nHRANDFIELD h -2"),
            Number(1) + Number(0) + Text("11") + Texts({"f", "f"}));
}

TEST_F(RedisDataTest, SetsAreCombinedAndMembersMoved) {
  Say("SADD a x y\r\nSADD {a}b y z");
  EXPECT_EQ(Say("SDIFF a {a}b\r\nSINTERCARD 2 a {a}b\r\nSUNIONSTORE {a}c a {a}b"),
            Texts({"x"}) + Number(1) + Number(3));
  EXPECT_EQ(Say("SMOVE a {a}b x\r\nSPOP a\r\nDEL {a}b\r\nRANDOMKEY"),
            Number(1) + Text("y") + Number(1) + Text("{a}c"));
}

TEST_F(RedisDataTest, WhatIsNotOfferedIsRefusedWithTheReason) {
  for (const char* const line : {"BZPOPMIN a 1", "XLEN a", "LPUSH a b"}) {
    EXPECT_THAT(Say(line), testing::StartsWith("-ERR ")) << line;
    EXPECT_THAT(conversation->IsOver(), false) << line;
  }
  EXPECT_EQ(Say("EXISTS a"), Number(0));
}

TEST_F(RedisDataTest, StringsAreSetUnderConditions) {
  EXPECT_EQ(Say("SET a milk XX"), kNone);
  EXPECT_EQ(Say("SET a milk NX"), kOk);
  EXPECT_EQ(Say("SET a tea NX"), kNone);
  EXPECT_EQ(Say("SETNX a tea"), Number(0));
  EXPECT_EQ(Say("SET a tea NX GET"), Text("milk"));
  EXPECT_EQ(Say("SET a tea XX"), kOk);
  EXPECT_EQ(Say("SET a eggs GET"), Text("tea"));
  EXPECT_EQ(Say("GETSET a salt"), Text("eggs"));
  EXPECT_EQ(Say("GETDEL a"), Text("salt"));
  EXPECT_EQ(Say("GETDEL a"), kNone);
  EXPECT_EQ(Say("SETNX a 5"), Number(1));
  EXPECT_EQ(Say("SET a 1 NX XX"), "-ERR syntax error\r\n");
}

TEST_F(RedisDataTest, ConditionsSeeWhatIsNoText) {
  Say("INCR n\r\nHSET h f 1");
  EXPECT_EQ(Say("SETNX n 1"), Number(0));
  EXPECT_EQ(Say("SETNX h 1"), Number(0));
  EXPECT_EQ(Say("GETSET n 7"), Text("1"));
  EXPECT_EQ(Say("GET n"), Text("7"));
  EXPECT_EQ(Say("GETSET h 7"), kWrong);
  EXPECT_EQ(Say("SET h 7 XX"), kOk);
  EXPECT_EQ(Say("TYPE h"), "+string\r\n");
}

TEST_F(RedisDataTest, AKeyIsOfOneType) {
  Say("SET s 1\r\nHSET h f 1\r\nSADD m x");
  for (const char* const line :
       {"GET h", "GET m", "INCR h", "STRLEN m", "HGET s f", "HSET s f 1", "HGETALL m", "HLEN s",
        "HDEL s f", "HINCRBY m f 1", "SADD s x", "SREM h x", "SMEMBERS h", "SISMEMBER s x",
        "SCARD s", "HMGET s a b", "SSCAN h 0", "HSCAN s 0", "SMISMEMBER h x"}) {
    EXPECT_EQ(Say(line), kWrong) << line;
  }
  EXPECT_EQ(Say("MGET s h m"), "*3\r\n" + Text("1") + kNone + kNone);
  EXPECT_EQ(Say("TYPE h"), "+hash\r\n");
  EXPECT_EQ(Say("TYPE m"), "+set\r\n");
  EXPECT_EQ(Say("TYPE none"), "+none\r\n");
}

TEST_F(RedisDataTest, SetReplacesWhateverThereWas) {
  Say("HSET h f 1\r\nSADD m x");
  EXPECT_EQ(Say("MSET h 1 m 2"), kOk);
  EXPECT_EQ(Say("MGET h m"), Texts({"1", "2"}));
  EXPECT_EQ(Say("HGET h f"), kWrong);
  EXPECT_EQ(Say("TYPE m"), "+string\r\n");
}

TEST_F(RedisDataTest, AHashHasFields) {
  EXPECT_EQ(Say("HSET h a 1 b two a 3"), Number(2));
  EXPECT_EQ(Say("HSET h a 4 c 5"), Number(1));
  EXPECT_EQ(Say("HMSET h d 6"), kOk);
  EXPECT_EQ(Say("HGET h a"), Text("4"));
  EXPECT_EQ(Say("HGET h x"), kNone);
  EXPECT_EQ(Say("HMGET h a x"), "*2\r\n" + Text("4") + kNone);
  EXPECT_EQ(Say("HEXISTS h b"), Number(1));
  EXPECT_EQ(Say("HSTRLEN h b"), Number(3));
  EXPECT_EQ(Say("HLEN h"), Number(4));
  EXPECT_EQ(Say("HKEYS h"), Texts({"a", "b", "c", "d"}));
  EXPECT_EQ(Say("HVALS h"), Texts({"4", "two", "5", "6"}));
  EXPECT_EQ(Say("HDEL h a a x"), Number(1));
  EXPECT_EQ(Say("HGETALL h"), Texts({"b", "two", "c", "5", "d", "6"}));
  EXPECT_EQ(Say("HDEL h b c d"), Number(3));
  EXPECT_EQ(Say("EXISTS h"), Number(0));
  EXPECT_EQ(Say("HSET h a"), "-ERR wrong number of arguments for 'hset' command\r\n");
}

TEST_F(RedisDataTest, AFieldCountsOnFromWhatWasSet) {
  EXPECT_EQ(Say("HINCRBY h a 5"), Number(5));
  EXPECT_EQ(Say("HSET h a 10"), Number(0));
  EXPECT_EQ(Say("HINCRBY h a -3"), Number(7));
  EXPECT_EQ(Say("HGETALL h"), Texts({"a", "7"}));
  Say("HSET h b milk");
  EXPECT_EQ(Say("HINCRBY h b 1"), "-ERR hash value is not an integer\r\n");
}

TEST_F(RedisDataTest, ASetHasMembers) {
  EXPECT_EQ(Say("SADD m b a a"), Number(2));
  EXPECT_EQ(Say("SADD m a c"), Number(1));
  EXPECT_EQ(Say("SMEMBERS m"), Texts({"a", "b", "c"}));
  EXPECT_EQ(Say("SCARD m"), Number(3));
  EXPECT_EQ(Say("SISMEMBER m a"), Number(1));
  EXPECT_EQ(Say("SMISMEMBER m x a"), "*2\r\n" + Number(0) + Number(1));
  EXPECT_EQ(Say("SREM m a x"), Number(1));
  EXPECT_EQ(Say("SREM m b c"), Number(2));
  EXPECT_EQ(Say("SMEMBERS m"), "*0\r\n");
  EXPECT_EQ(Say("TYPE m"), "+none\r\n");
}

// The cursor and the entries of a reply to SCAN and its kin.
std::pair<Bytes, std::vector<Bytes>> PageIn(const Bytes& reply) {
  std::vector<Bytes> words;
  for (std::size_t at = 0; (at = reply.find('$', at)) != Bytes::npos;) {
    const std::size_t begin = reply.find("\r\n", at) + 2;
    at = reply.find("\r\n", begin);
    words.push_back(reply.substr(begin, at - begin));
  }
  if (words.empty()) return {"?", {}};
  return {words[0], {words.begin() + 1, words.end()}};
}

TEST_F(RedisDataTest, ScanFindsEveryKeyAndEnds) {
  std::set<Bytes> expected;
  for (int i = 0; i < 55; ++i) {
    Say("SET key" + std::to_string(i) + " x");
    expected.insert("key" + std::to_string(i));
  }
  Say("SADD other x");
  std::set<Bytes> found;
  Bytes cursor = "0";
  int pages = 0;
  do {
    const auto [next, keys] = PageIn(Say("SCAN " + cursor + " MATCH key* COUNT 10 TYPE string"));
    found.insert(keys.begin(), keys.end());
    cursor = next;
    EXPECT_LT(std::stoull(cursor), 1ULL << 53) << "a double must hold it";
  } while (cursor != "0" && ++pages < 20);
  EXPECT_EQ(cursor, "0");
  EXPECT_GT(pages, 3);
  EXPECT_EQ(found, expected);
  EXPECT_EQ(Say("DBSIZE"), Number(56));
  EXPECT_EQ(Say("KEYS oth?r"), Texts({"other"}));
  EXPECT_EQ(Say("SCAN x"), "-ERR invalid cursor\r\n");
}

TEST_F(RedisDataTest, LargeSetsAndHashesAreScannedInPages) {
  Bytes add = "SADD m";
  Bytes set = "HSET h";
  for (int i = 0; i < 600; ++i) {
    add += " m" + std::to_string(i);
    set += " f" + std::to_string(i) + " v";
  }
  EXPECT_EQ(Say(add), Number(600));
  EXPECT_EQ(Say(set), Number(600));
  auto [cursor, members] = PageIn(Say("SSCAN m 0"));
  EXPECT_EQ(members.size(), 512U);
  EXPECT_LT(std::stoull(cursor), 1ULL << 53);
  EXPECT_EQ(PageIn(Say("SSCAN m " + cursor)).second.size(), 88U);
  EXPECT_EQ(PageIn(Say("HSCAN h 0 MATCH f10?")).second.size(), 20U);
  EXPECT_THAT(Say("SSCAN m 12345"),
              testing::StartsWith("-ERR unknown or expired cursor on this node"));
}

TEST_F(RedisDataTest, DatabasesAreNamespaces) {
  Say("SET a 1\r\nSELECT 1\r\nSET a 2");
  EXPECT_EQ(Say("GET a\r\nSELECT 0\r\nGET a"), Text("2") + kOk + Text("1"));
  EXPECT_EQ(Say("SELECT 2"), "-ERR DB index is out of range\r\n");
}

}  // namespace
}  // namespace meridian::redis
