#include "redis/subsequence.h"

#include <algorithm>

#include "base/random.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using SubsequenceCommandTest = RedisFixture;

std::size_t LengthByPlainTable(ByteView first, ByteView second) {
  std::vector<std::size_t> row(second.size() + 1);
  for (const char byte : first) {
    const std::vector<std::size_t> above = row;
    for (std::size_t i = 0; i < second.size(); ++i)
      row[i + 1] = byte == second[i] ? above[i] + 1 : std::max(row[i], above[i + 1]);
  }
  return row.back();
}

TEST(SubsequenceTest, RunsAreCommonInOrderAndAsLongAsPossible) {
  Random random(3);
  for (int round = 0; round < 200; ++round) {
    Bytes first(random.Below(200), 'a');
    Bytes second(random.Below(200), 'a');
    const std::uint64_t rarity = random.Between(1, 80);
    for (Bytes* const text : {&first, &second}) {
      for (char& byte : *text) {
        if (random.OneIn(rarity)) byte = static_cast<char>(0xfc + random.Below(4));
      }
    }
    std::size_t length = 0;
    CommonRun later{first.size(), second.size()};
    for (const CommonRun& run : LongestCommonRuns(first, second)) {
      EXPECT_EQ(first.substr(run.in_first, run.length), second.substr(run.in_second, run.length));
      EXPECT_LE(run.in_first + run.length, later.in_first);
      EXPECT_LE(run.in_second + run.length, later.in_second);
      length += run.length;
      later = run;
    }
    EXPECT_EQ(length, LengthByPlainTable(first, second)) << "round " << round;
  }
}

TEST_F(SubsequenceCommandTest, RepliesWithTheTextItsLengthOrItsPlaces) {
  Say("MSET a ohmytext b mynewtext\r\nSADD set m");
  EXPECT_EQ(Say("LCS a b\r\nLCS a b LEN\r\nLCS a none"), Text("mytext") + Number(6) + Text(""));
  EXPECT_EQ(Say("LCS a b IDX MINMATCHLEN 3 WITHMATCHLEN"),
            "*4\r\n" + Text("matches") + "*1\r\n*3\r\n*2\r\n:4\r\n:7\r\n*2\r\n:5\r\n:8\r\n:4\r\n" +
                Text("len") + Number(6));
  EXPECT_EQ(Say("LCS a set"), "-ERR The specified keys must contain string values\r\n");
}

TEST_F(SubsequenceCommandTest, TheTableIsLimited) {
  Say("SETRANGE a 11000 x\r\nSETRANGE b 12000 x");
  EXPECT_EQ(Say("LCS a a LEN"), Number(11001));
  EXPECT_THAT(Say("LCS b b LEN"), testing::StartsWith("-ERR Insufficient memory"));
}

}  // namespace
}  // namespace meridian::redis
