// Ends of strings that are changed after they were set.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using RedisExpiryTest = RedisFixture;

TEST_F(RedisExpiryTest, AStringIsGivenAnEndAndKeepsItsValue) {
  Say("SET a milk");
  EXPECT_EQ(Say("EXPIRE a 10"), Number(1));
  EXPECT_EQ(Say("TTL a"), Number(10));
  EXPECT_EQ(Say("GET a"), Text("milk"));
  EXPECT_EQ(Say("PERSIST a"), Number(1));
  EXPECT_EQ(Say("PERSIST a"), Number(0));
  EXPECT_EQ(Say("TTL a"), Number(-1));
  EXPECT_EQ(Say("PEXPIRE a 10000"), Number(1));
  node.Pass(std::chrono::seconds(11));
  EXPECT_EQ(Say("GET a"), kNone);
  EXPECT_EQ(Say("EXPIRE a 10"), Number(0)) << "what has ended does not come back";
  EXPECT_EQ(Say("PERSIST a"), Number(0));
  EXPECT_EQ(Say("EXPIRE none 10"), Number(0));
}

TEST_F(RedisExpiryTest, AnInstantSaysTheSame) {
  const auto now = static_cast<std::int64_t>(EpochMilliseconds(node.now().wall));
  Say("SET a milk");
  EXPECT_EQ(Say("EXPIREAT a " + std::to_string(now / 1000 + 100)), Number(1));
  EXPECT_EQ(Say("EXPIRETIME a"), Number(now / 1000 + 100));
  EXPECT_EQ(Say("PEXPIREAT a " + std::to_string(now + 50'000)), Number(1));
  EXPECT_EQ(Say("PEXPIRETIME a"), Number(now + 50'000));
}

TEST_F(RedisExpiryTest, AnEndThatHasPassedDeletes) {
  Say("SET a milk\r\nHSET h f v\r\nSET b tea");
  EXPECT_EQ(Say("EXPIRE a -1"), Number(1));
  EXPECT_EQ(Say("EXPIREAT h 1"), Number(1));
  EXPECT_EQ(Say("PEXPIREAT none -9223372036854775808"), Number(0));
  EXPECT_EQ(Say("EXPIRE b 0 GT"), Number(0));
  EXPECT_EQ(Say("EXISTS a h b"), Number(1));
}

TEST_F(RedisExpiryTest, OptionsSayWhenItIsTaken) {
  Say("SET a milk");
  EXPECT_EQ(Say("EXPIRE a 10 XX"), Number(0));
  EXPECT_EQ(Say("EXPIRE a 10 GT"), Number(0)) << "without an end it lasts longest";
  EXPECT_EQ(Say("EXPIRE a 10 XX LT"), Number(0));
  EXPECT_EQ(Say("EXPIRE a 10 LT"), Number(1));
  EXPECT_EQ(Say("EXPIRE a 20 NX"), Number(0));
  EXPECT_EQ(Say("EXPIRE a 20 LT"), Number(0));
  EXPECT_EQ(Say("EXPIRE a 20 GT"), Number(1));
  EXPECT_EQ(Say("TTL a"), Number(20));
  EXPECT_THAT(Say("EXPIRE a 10 NX GT"), testing::StartsWith("-ERR NX and XX, GT or LT"));
  EXPECT_THAT(Say("EXPIRE a 10 GT LT"), testing::StartsWith("-ERR GT and LT"));
  EXPECT_THAT(Say("EXPIRE a 10 YY"), testing::StartsWith("-ERR Unsupported option YY"));
  EXPECT_THAT(Say("EXPIRE a x"), testing::StartsWith("-ERR value is not an integer"));
  EXPECT_THAT(Say("EXPIRE a 9223372036854775807"), testing::StartsWith("-ERR invalid expire time"));
}

TEST_F(RedisExpiryTest, AValueThatKeepsItsEnd) {
  Say("SET a milk EX 10");
  EXPECT_EQ(Say("SET a tea KEEPTTL"), kOk);
  EXPECT_EQ(Say("GET a"), Text("tea"));
  EXPECT_EQ(Say("TTL a"), Number(10));
  EXPECT_EQ(Say("SET b tea KEEPTTL"), kOk);
  EXPECT_EQ(Say("TTL b"), Number(-1));
  EXPECT_EQ(Say("SET a tea KEEPTTL EX 5"), "-ERR syntax error\r\n");
}

TEST_F(RedisExpiryTest, ReadingMayChangeTheEnd) {
  Say("SET a milk");
  EXPECT_EQ(Say("GETEX a EX 10"), Text("milk"));
  EXPECT_EQ(Say("TTL a"), Number(10));
  EXPECT_EQ(Say("GETEX a"), Text("milk"));
  EXPECT_EQ(Say("TTL a"), Number(10));
  EXPECT_EQ(Say("GETEX a PERSIST"), Text("milk"));
  EXPECT_EQ(Say("TTL a"), Number(-1));
  EXPECT_EQ(Say("GETEX a EXAT 1"), Text("milk"));
  EXPECT_EQ(Say("GETEX a EX 10"), kNone);
  EXPECT_EQ(Say("GETEX a EX"), "-ERR syntax error\r\n");
  Say("HSET h f v");
  EXPECT_EQ(Say("GETEX h EX 10"), kWrong);
}

TEST_F(RedisExpiryTest, CountersHashesAndSetsEndAsAWhole) {
  Say("INCR n\r\nHSET h f v\r\nSADD s m\r\nGETEX n EX 10\r\nEXPIRE h 10\r\nEXPIRE s 10");
  node.Pass(std::chrono::seconds(9));
  Say("INCR n\r\nHINCRBY h g 1\r\nSADD s later");
  EXPECT_EQ(Say("EXPIRE s 50 NX\r\nEXISTS n h s"), Number(0) + Number(3));
  node.Pass(std::chrono::seconds(1));
  EXPECT_EQ(Say("EXISTS n h s\r\nSISMEMBER s m\r\nPERSIST h"), Number(0) + Number(0) + Number(0));
}

}  // namespace
}  // namespace meridian::redis
