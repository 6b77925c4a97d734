#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using SortCommandsTest = RedisFixture;

TEST_F(SortCommandsTest, MembersAreSortedAsNumbersOrAsText) {
  Say("SADD s 10 9 1.5\r\nZADD z 1 b 2 c 3 a\r\nSET word a");
  EXPECT_EQ(Say("SORT_RO s\r\nSORT_RO s ALPHA DESC LIMIT 1 5"),
            Texts({"1.5", "9", "10"}) + Texts({"10", "1.5"}));
  EXPECT_EQ(Say("SORT_RO z ALPHA\r\nSORT_RO z BY nosort DESC LIMIT 0 2"),
            Texts({"a", "b", "c"}) + Texts({"a", "c"}));
  EXPECT_EQ(Say("SORT_RO z"), "-ERR One or more scores can't be converted into double\r\n");
  EXPECT_EQ(Say("SORT_RO none\r\nSORT_RO word\r\nSORT_RO s STORE to"),
            Texts({}) + kWrong + "-ERR syntax error\r\n");
}

TEST_F(SortCommandsTest, PatternsNameStringsAndFields) {
  Say("SADD {t}s a b c\r\nMSET {t}w:a 2 {t}w:b -1\r\nHSET {t}h:a f x\r\nHSET {t}h:c f w");
  EXPECT_EQ(Say("SORT_RO {t}s BY {t}w:*"), Texts({"b", "c", "a"}));
  EXPECT_EQ(Say("SORT_RO {t}s BY {t}h:*->f ALPHA LIMIT 1 2 GET # GET {t}w:* GET {t}h:*"),
            "*6\r\n" + Text("c") + kNone + kNone + Text("a") + Text("2") + kNone);
}

TEST_F(SortCommandsTest, APatternMustStayInTheSlot) {
  for (const Bytes pattern : {"w:*", "{other}*", "*{t}", "{t*}", "{}{t}*"}) {
    EXPECT_THAT(Say("SORT_RO {t}s BY " + pattern), testing::StartsWith("-ERR BY option"));
    EXPECT_THAT(Say("SORT_RO {t}s GET " + pattern), testing::StartsWith("-ERR GET option"));
  }
}

TEST_F(SortCommandsTest, WhatPatternsReadIsLimited) {
  Say("SADD {t}s a\r\nSETRANGE {t}a 1000000 x");
  Bytes line = "SORT_RO {t}s ALPHA";
  for (int i = 0; i < 70; ++i) line += " GET {t}*";
  EXPECT_THAT(Say(line), testing::StartsWith("-ERR BY and GET may look up"));
}

}  // namespace
}  // namespace meridian::redis
