// Sorted sets beyond what the differential test reaches: large keys, rounding and fallbacks.

#include <gmock/gmock.h>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class SortedSetsTest : public RedisFixture {
 protected:
  void Fill(int members) {
    for (int first = 0; first < members; first += 1000) {
      Bytes add = "ZADD z";
      for (int i = first; i < std::min(members, first + 1000); ++i)
        add += ' ' + std::to_string(i) + " m" + std::to_string(i);
      Say(add);
    }
  }
};

TEST_F(SortedSetsTest, IncrementsRoundAsInRedis) {
  Say("ZADD z 0.1 a 1e20 b");
  Say("ZINCRBY z 0.2 a");
  EXPECT_EQ(Say("ZINCRBY z 0.3 a"), Text("0.60000000000000009"));
  EXPECT_EQ(Say("ZINCRBY z -1e20 b"), Text("0"));
  EXPECT_EQ(Say("ZINCRBY z 1 b"), Text("1"));
  Say("ZADD z -1.5e308 c");
  Say("ZINCRBY z 1.5e308 c");
  EXPECT_EQ(Say("ZINCRBY z 1e308 c"), Text("1e+308"));
  EXPECT_EQ(Say("ZINCRBY z 1e308 c"), Text("inf"));
  EXPECT_THAT(Say("ZINCRBY z -inf c"), testing::HasSubstr("NaN"));
}

TEST_F(SortedSetsTest, AScriptRanksALargeSetWithItsOwnWrites) {
  Fill(300);
  const Bytes script =
      "\"redis.call('zincrby', KEYS[1], 1000, 'm0') redis.call('zrem', KEYS[1], 'm299') "
      "redis.call('zadd', KEYS[1], 298.5, 'new') return redis.call('zrevrange', KEYS[1], 0, 2)\"";
  EXPECT_EQ(Say("EVAL " + script + " 1 z"), Texts({"m0", "new", "m298"}));
  EXPECT_EQ(Say("ZRANK z new"), Number(298));
  EXPECT_EQ(Say("DEL z\r\nZADD z 1 only\r\nZRANGE z 0 -1"),
            Number(1) + Number(1) + Texts({"only"}));
}

TEST_F(SortedSetsTest, RemovingEveryMemberEndsTheTtl) {
  for (const int members : {3, 1500}) {
    Fill(members);
    Say("EXPIRE z 1000");
    EXPECT_EQ(Say("ZREMRANGEBYSCORE z -inf +inf"), Number(members));
    EXPECT_EQ(Say("ZADD z 1 a\r\nTTL z\r\nDEL z"), Number(1) + Number(-1) + Number(1));
  }
}

TEST_F(SortedSetsTest, ScansInScriptsSeeEachMemberThatStays) {
  Fill(5200);
  const Bytes page = Say("EVAL \"return redis.call('zscan', KEYS[1], 0)[1]\" 1 z");
  const Bytes cursor = page.substr(page.find('\n') + 1, page.size() - page.find('\n') - 3);
  EXPECT_EQ(Say("EVAL \"local page = redis.call('zscan', KEYS[1], ARGV[1]) return page[1] .. ' ' "
                ".. #page[2]\" 1 z " +
                cursor),
            Text("0 400"));
}

TEST_F(SortedSetsTest, IncrementsOf64BitsKeepTheSumAndTheTtl) {
  const Bytes most = std::to_string(INT64_MAX);
  Say("SET n -" + most + " EX 1000\r\nHSET h n -" + most);
  for (const std::int64_t sum : {std::int64_t{0}, INT64_MAX}) {
    EXPECT_EQ(Say("INCRBY n " + most), Number(sum));
    EXPECT_EQ(Say("HINCRBY h n " + most), Number(sum));
  }
  EXPECT_EQ(Say("GET n\r\nHGET h n\r\nTTL n"), Text(most) + Text(most) + Number(1000));
  EXPECT_EQ(Say("PEXPIREAT h " + most + "\r\nPEXPIRETIME h"), Number(1) + Number(INT64_MAX));
  EXPECT_THAT(Say("RENAME h {h}2\r\nPEXPIRETIME {h}2"), testing::HasSubstr(":92233720368547"));
}

}  // namespace
}  // namespace meridian::redis
