#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class WaitCommandsTest : public RedisFixture {
 protected:
  WaitCommandsTest() {
    around.databases = [] {
      return std::vector<Database>{
          {.space = "first", .placement = 1, .allows_flush = true, .write_quorum = 2},
          {.space = "last",
           .placement = 1,
           .allows_flush = true,
           .write_quorum = 1,
           .syncs = false}};
    };
  }
};

TEST_F(WaitCommandsTest, ItConfirmsAQuorumAndNoMore) {
  EXPECT_EQ(Say("SET a 1\r\nWAIT 1 0\r\nWAIT 2 100"), kOk + Number(1) + Number(1));
  EXPECT_THAT(Say("WAIT 2 0"), testing::StartsWith("-ERR WAIT would never end"));
  EXPECT_EQ(Say("WAIT 1 -1"), "-ERR timeout is negative\r\n");
}

TEST_F(WaitCommandsTest, TheWriteWithTheFewestCopiesDecides) {
  Say("SELECT 1\r\nGET a\r\nSELECT 0\r\nSET a 1");
  EXPECT_EQ(Say("WAIT 1 100"), Number(1));
  Say("SELECT 1\r\nSET a 1\r\nSELECT 0\r\nSET a 1");
  EXPECT_EQ(Say("WAIT 1 100"), Number(0));
}

TEST_F(WaitCommandsTest, AFlushIsAWrite) {
  EXPECT_EQ(Say("FLUSHDB\r\nWAIT 1 100"), kOk + Number(1));
  EXPECT_EQ(Say("FLUSHALL\r\nWAIT 1 100"), kOk + Number(0));
}

TEST_F(WaitCommandsTest, OnlySyncedWritesCountAsOnDisk) {
  EXPECT_EQ(Say("SET a 1\r\nWAITAOF 1 1 0"), kOk + "*2\r\n" + Number(1) + Number(1));
  EXPECT_THAT(Say("WAITAOF 1 2 0"), testing::StartsWith("-ERR WAITAOF would never end"));
  EXPECT_THAT(Say("WAITAOF 2 0 0"), testing::HasSubstr("out of range"));
  Say("SELECT 1\r\nSET a 1\r\nSELECT 0\r\nSET a 1");
  EXPECT_EQ(Say("WAITAOF 0 0 0"), "*2\r\n" + Number(0) + Number(0));
  EXPECT_THAT(Say("WAITAOF 1 0 0"), testing::HasSubstr("durability: sync"));
}

}  // namespace
}  // namespace meridian::redis
