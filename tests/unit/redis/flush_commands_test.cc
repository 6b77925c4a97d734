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

TEST_F(FlushTest, KeysThatAreTooLargeForAStepAreDeletedInParts) {
  Say("MERIDIAN.INCRBY n 1 ID 0.one\r\nHSET {a}h f 1\r\nSADD {a}s m\r\nSET other v");
  EXPECT_EQ(SayWithoutSteps("FLUSHDB"), kOk);
  EXPECT_EQ(Say("KEYS *"), Texts({}));
}

TEST_F(FlushTest, ALinearizableDatabaseRefusesToDeleteInParts) {
  around.databases = [] {
    Database database{"last", 1, false, true};
    database.is_linearizable = true;
    return std::vector<Database>{database};
  };
  Say("SET k v");
  EXPECT_THAT(SayWithoutSteps("FLUSHDB"), testing::HasSubstr("large"));
  EXPECT_EQ(Say("GET k"), Text("v"));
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
