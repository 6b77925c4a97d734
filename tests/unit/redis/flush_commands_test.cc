// FLUSHDB and FLUSHALL.

#include <gmock/gmock.h>

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class FlushTest : public RedisFixture {
 protected:
  FlushTest() {
    around.databases = [] { return std::vector<Database>{{"last", 1, false, true}, {"first", 1}}; };
  }
};

TEST_F(FlushTest, DeletesEveryTypeOverSeveralPages) {
  for (int i = 0; i < 600; ++i) Say("SET k" + std::to_string(i) + " v");
  Say("INCR n\r\nHSET h a 1\r\nSADD s a\r\nZADD z 1 a");
  EXPECT_EQ(Say("FLUSHDB ASYNC\r\nSET later v\r\nKEYS *"), kOk + kOk + Texts({"later"}));
}

TEST_F(FlushTest, ARefusalNamesTheSettingAndDeletesNothing) {
  Say("SET k v");
  EXPECT_THAT(Say("FLUSHALL"), testing::HasSubstr("'first' the setting `allow_flush: true`"));
  EXPECT_THAT(Say("SELECT 1\r\nFLUSHDB\r\nSELECT 0"), testing::HasSubstr("allow_flush"));
  EXPECT_THAT(Say("MULTI\r\nFLUSHDB\r\nEXEC"), testing::HasSubstr("EXECABORT"));
  EXPECT_EQ(Say("GET k"), Text("v"));
}

}  // namespace
}  // namespace meridian::redis
