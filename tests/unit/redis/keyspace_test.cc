// The numbers of keys in INFO.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

using KeyspaceTest = RedisFixture;

TEST_F(KeyspaceTest, InfoCountsWhatThePipelineHasWrittenBeforeIt) {
  EXPECT_THAT(Say("SET a 1\r\nSET b 1 EX 9\r\nSELECT 1\r\nSADD c m\r\nINFO\r\nDEL c"),
              testing::EndsWith("# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=0\r\n"
                                "db1:keys=1,expires=0,avg_ttl=0\r\n\r\n:1\r\n"));
  EXPECT_THAT(Say("MULTI\r\nINFO keyspace\r\nEXEC"),
              testing::EndsWith("# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=0\r\n\r\n"));
}

TEST_F(KeyspaceTest, OtherSectionsAskTheNodeNothing) {
  EXPECT_THAT(Say("INFO server clients"), testing::Not(testing::HasSubstr("Keyspace")));
  EXPECT_EQ(turns, 0);
}

TEST_F(KeyspaceTest, InfoLeavesOutWhatTheTokenMayNotRead) {
  Say("SET a 1\r\nSELECT 1\r\nSET b 1");
  around.check = [](std::string_view) -> Result<api::Grant> {
    api::Grant grant;
    grant.spaces = {"last"};
    return grant;
  };
  EXPECT_EQ(Say("AUTH token\r\nINFO keyspace"),
            kOk + Text("# Keyspace\r\ndb1:keys=1,expires=0,avg_ttl=0\r\n"));
}

TEST_F(KeyspaceTest, InfoAnswersWhenTheNodeRefuses) {
  conversation->Receive(node.now(), "INFO keyspace\r\n");
  const auto asked = conversation->TakeRequests();
  ASSERT_EQ(asked.size(), 1U);
  conversation->OnAnswer(node.now(), asked[0].call, asked[0].place,
                         api::EncodeAnswer({.status = api::Status::kOverloaded}));
  EXPECT_EQ(conversation->TakeReplies(), Text("# Keyspace\r\n"));
}

}  // namespace
}  // namespace meridian::redis
