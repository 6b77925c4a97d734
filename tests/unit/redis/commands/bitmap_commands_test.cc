#include "base/random.h"
#include "redis/bitmap.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using BitmapCommandsTest = RedisFixture;

TEST(BitmapTest, CountingAndFindingAgreeWithReadingBitByBit) {
  Random random(1);
  for (int round = 0; round < 500; ++round) {
    Bytes text(random.Between(1, 40), random.OneIn(2) ? '\0' : '\xff');
    const std::uint64_t bits = text.size() * 8;
    for (int i = 0; i < 2; ++i) WriteBits(text, random.Below(bits), 1, random.Below(2));
    const std::uint64_t first = random.Below(bits);
    const BitSpan span{first, first + random.Below(bits - first)};
    std::uint64_t ones = 0;
    std::array<std::optional<std::uint64_t>, 2> first_of;
    for (std::uint64_t at = span.last + 1; at-- > span.first;) {
      ones += BitsAt(text, at, 1);
      first_of.at(BitsAt(text, at, 1)) = at;
    }
    EXPECT_EQ(CountOnes(text, span), ones);
    EXPECT_EQ(FindBit(text, span, false), first_of[0]);
    EXPECT_EQ(FindBit(text, span, true), first_of[1]);
  }
}

TEST(BitmapTest, FieldsOverflowByTheirRule) {
  using enum BitOverflow;
  const BitFieldType i8{8, true};
  const BitFieldType i64{64, true};
  const BitFieldType u63{63, false};
  EXPECT_EQ(i8.Add(127, 1, kWrap), -128);
  EXPECT_EQ(i8.Add(-100, -100, kSaturate), -128);
  EXPECT_EQ(i8.Set(128, kFail), std::nullopt);
  EXPECT_EQ(i8.Set(INT64_MIN, kSaturate), -128);
  EXPECT_EQ(i64.Add(INT64_MAX, 1, kWrap), INT64_MIN);
  EXPECT_EQ(i64.Add(INT64_MAX, 1, kSaturate), INT64_MAX);
  EXPECT_EQ(i64.Add(-1, INT64_MIN, kSaturate), INT64_MIN);
  EXPECT_EQ(u63.Add(INT64_MAX, INT64_MAX, kWrap), INT64_MAX - 1);
  EXPECT_EQ(u63.Add(1, -2, kSaturate), 0);
  EXPECT_EQ(u63.Set(-1, kSaturate), INT64_MAX);
}

TEST_F(BitmapCommandsTest, BitsAreThoseOfTheStringWithItsIncrements) {
  Say("SET n 0 EX 100\r\nINCR n");
  EXPECT_EQ(Say("GETBIT n 7\r\nSETBIT n 6 1\r\nGET n"), Number(1) + Number(0) + Text("3"));
  EXPECT_EQ(Say("TTL n\r\nINCR n\r\nGETBIT n 4294967295"), Number(100) + Number(4) + Number(0));
  EXPECT_EQ(Say("SETBIT new 17 0\r\nSTRLEN new"), Number(0) + Number(3));
}

TEST_F(BitmapCommandsTest, RangesCountBytesOrBits) {
  Say("SET a foobar\r\nBITFIELD ones SET u16 0 65535");
  EXPECT_EQ(Say("BITCOUNT a\r\nBITCOUNT a 1 1\r\nBITCOUNT a 5 30 BIT\r\nBITCOUNT a -7 -8"),
            Number(26) + Number(6) + Number(17) + Number(0));
  EXPECT_EQ(Say("BITPOS ones 0\r\nBITPOS ones 0 0 -1\r\nBITPOS a 1 3 -1 BIT\r\nBITPOS none 0"),
            Number(16) + Number(-1) + Number(5) + Number(0));
}

TEST_F(BitmapCommandsTest, ABitThatStaysIsNotWritten) {
  Say("SETBIT a 1 1\r\nWATCH a\r\nSETBIT a 1 1\r\nBITFIELD a SET u1 1 1\r\nMULTI\r\nGET a");
  EXPECT_EQ(Say("EXEC"), Texts({"@"}));
}

TEST_F(BitmapCommandsTest, AnOffsetBeyondTheValueLimitWritesNothing) {
  EXPECT_THAT(Say("SETBIT a 4294967295 1"), testing::HasSubstr("maximum allowed size"));
  EXPECT_THAT(Say("BITFIELD a SET u8 0 1 SET u8 #17000000 1"), testing::HasSubstr("maximum"));
  EXPECT_THAT(Say("SETBIT a 8388608 1"), testing::HasSubstr("nothing was written"));
  EXPECT_EQ(Say("EXISTS a\r\nSETBIT a 8388607 1"), Number(0) + Number(0));
}

TEST_F(BitmapCommandsTest, StringsOfAnySlotsAreCombined) {
  merge.spans_slots = true;
  Say("SET a ab\r\nSET b c\r\nSADD to m\r\nSADD set m");
  EXPECT_EQ(Say("BITOP AND to a b\r\nGET to"), Number(2) + Text(Bytes("a\0", 2)));
  EXPECT_EQ(Say("BITOP OR to a b none\r\nGET to"), Number(2) + Text("cb"));
  EXPECT_EQ(Say("BITOP NOT b b\r\nGET b"), Number(1) + Text("\x9c"));
  EXPECT_EQ(Say("BITOP XOR to a set\r\nGET to"), kWrong + Text("cb"));
  EXPECT_EQ(Say("BITOP XOR to none\r\nEXISTS to"), Number(0) + Number(0));
}

TEST_F(BitmapCommandsTest, TheWorkOfAScriptAndTheSourcesOfBitopAreLimited) {
  merge.spans_slots = true;
  Say("SETBIT a 8388607 1");
  Bytes line = "BITOP OR to";
  for (int i = 0; i < 65; ++i) line += " a";
  EXPECT_EQ(Say(line), "-ERR the sources have more than 64 MiB (over a limit)\r\n");
  EXPECT_THAT(Say("EVAL \"for i = 1, 200 do redis.call('BITPOS', KEYS[1], 0) end\" 1 a"),
              testing::StartsWith("-ERR"));
}

TEST_F(BitmapCommandsTest, FieldsAreUsedInOrderOnceAllWordsAreRight) {
  EXPECT_EQ(Say("BITFIELD a SET u8 #1 250 OVERFLOW FAIL INCRBY u8 8 9 OVERFLOW SAT INCRBY u8 8 9"),
            "*3\r\n" + Number(0) + kNone + Number(255));
  EXPECT_EQ(Say("BITFIELD a SET u8 8 0 GET"), "-ERR syntax error\r\n");
  EXPECT_THAT(Say("BITFIELD_RO a SET u8 8 0"), testing::HasSubstr("only supports the GET"));
  EXPECT_EQ(Say("BITFIELD_RO a GET i8 8 GET u8 12"), "*2\r\n" + Number(-1) + Number(240));
}

}  // namespace
}  // namespace meridian::redis
