// What a node tells clients that want to go straight to a copy of a key.

#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class RedisClusterTest : public RedisFixture {
 protected:
  RedisClusterTest() {
    around.is_cluster = [this] { return is_cluster_; };
  }
  bool is_cluster_ = true;
};

TEST_F(RedisClusterTest, ANodeThatIsAloneHasAllSlots) {
  const Bytes id = Say("CLUSTER MYID").substr(5, 40);
  EXPECT_EQ(Say("CLUSTER SLOTS"), "*1\r\n*3\r\n" + Number(0) + Number(16383) + "*4\r\n" +
                                      Text("127.0.0.1") + Number(7131) + Text(id) + "*0\r\n");
  EXPECT_EQ(Say("CLUSTER NODES"),
            Text(id + " 127.0.0.1:7131@17131 myself,master - 0 0 1 connected 0-16383\n"));
  EXPECT_THAT(Say("CLUSTER INFO"), testing::HasSubstr("cluster_state:ok\r\n"));
  EXPECT_THAT(Say("CLUSTER SHARDS"), testing::HasSubstr(Text("slots") + "*2\r\n" + Number(0)));
  EXPECT_EQ(Say("CLUSTER KEYSLOT foo"), Number(12182));
  EXPECT_EQ(Say("READONLY"), kOk);
  EXPECT_THAT(Say("INFO"), testing::HasSubstr("cluster_enabled:1"));
}

TEST_F(RedisClusterTest, IsThereOnlyWhereTheTopologyWantsIt) {
  is_cluster_ = false;
  for (const char* const line : {"CLUSTER SLOTS", "CLUSTER MYID", "READONLY"}) {
    EXPECT_EQ(Say(line), "-ERR This instance has cluster support disabled\r\n");
  }
  EXPECT_THAT(Say("INFO"), testing::HasSubstr("cluster_enabled:0"));
}

TEST_F(RedisClusterTest, OtherQuestionsAreRefused) {
  for (const char* const line : {"CLUSTER MEET a 1", "CLUSTER SLOTS 1", "CLUSTER KEYSLOT"}) {
    EXPECT_THAT(Say(line), testing::StartsWith("-ERR unknown subcommand")) << line;
  }
}

}  // namespace
}  // namespace meridian::redis
