// What a node tells clients that take it for a Redis Sentinel, and those that it sends away.

#include "redis/server_facts.h"
#include "unit/redis/redis_fixture.h"

namespace meridian::redis {
namespace {

class SentinelCommandsTest : public RedisFixture {
 protected:
  SentinelCommandsTest() {
    around.is_sentinel = true;
    around.sentinel = [this] { return std::make_shared<const SentinelView>(view_); };
  }
  static auto HasField(const char* name, const Bytes& value) {
    return testing::HasSubstr(Text(name) + Text(value));
  }

  bool HangsUpAt(const Bytes& line) {
    const bool has_hung_up = Say(line).empty() && conversation->IsOver();
    Connect();
    return has_hung_up;
  }

  const SentinelNode other_{"eu-west-1",       "eu-west",    "eu.example", 7231,
                            Vicinity::kAbroad, "eu.example", 7241};
  SentinelView view_{.master_names = {"mymaster"},
                     .nodes = {{"us-east-1", "us-east", "us.example", 7131}, other_},
                     .masters = {{"eu-west", other_}},
                     .first_region = "eu-west"};
};

TEST_F(SentinelCommandsTest, AnyNameHasTheMaster) {
  EXPECT_EQ(Say("SENTINEL get-master-addr-by-name any"),
            "*2\r\n" + Text("eu.example") + Text("7231"));
  EXPECT_THAT(Say("SENTINEL MASTER any"),
              testing::AllOf(testing::StartsWith("*20\r\n"), HasField("name", "any"),
                             HasField("ip", "eu.example"), HasField("port", "7231"),
                             HasField("flags", "master"), HasField("num-other-sentinels", "1")));
  EXPECT_EQ(Say("SENTINEL MASTERS"),
            "*2\r\n" + Say("SENTINEL MASTER mymaster") + Say("SENTINEL MASTER eu-west"));
  EXPECT_THAT(Say("SENTINEL CKQUORUM any"), testing::StartsWith("+OK 2 "));
}

TEST_F(SentinelCommandsTest, WithoutAMasterClientsAreToldToAskElsewhere) {
  view_.masters["eu-west"].reset();
  for (const char* const line : {"SENTINEL GET-MASTER-ADDR-BY-NAME any", "SENTINEL MASTER any",
                                 "SENTINEL REPLICAS any", "HELLO 3"})
    EXPECT_TRUE(HangsUpAt(line)) << line;
  EXPECT_THAT(Say("SENTINEL MASTERS"), HasField("flags", "s_down,o_down,master"));
  EXPECT_THAT(Say("SENTINEL CKQUORUM any"), testing::StartsWith("-NOQUORUM"));
}

TEST_F(SentinelCommandsTest, AClientThatIsTurnedAwayFailsInItsHandshake) {
  around.is_turned_away = [](const SentinelView&, const Client&) { return true; };
  EXPECT_TRUE(HangsUpAt("HELLO 3"));
  EXPECT_TRUE(HangsUpAt("SENTINEL GET-MASTER-ADDR-BY-NAME any"));
}

TEST_F(SentinelCommandsTest, TheReplicasAreTheServingNodesOfTheMastersRegion) {
  const auto one_replica_at = [](const Bytes& port) {
    return testing::AllOf(testing::StartsWith("*1\r\n"), HasField("port", port),
                          HasField("flags", "slave"), HasField("master-port", "7231"));
  };
  EXPECT_THAT(Say("SENTINEL REPLICAS any"), one_replica_at("7231"));
  const SentinelNode second{"eu-west-2", "eu-west", "eu.example", 7232, Vicinity::kAbroad};
  const SentinelNode dead{"eu-west-3", "eu-west", "eu.example", 7233, Vicinity::kAbroad};
  view_.nodes.insert(view_.nodes.end(), {second, dead});
  view_.masters.insert(
      {{"us-east-1", view_.nodes[0]}, {"eu-west-2", second}, {"eu-west-3", other_}});
  EXPECT_THAT(Say("SENTINEL SLAVES any"), one_replica_at("7232"));
}

TEST_F(SentinelCommandsTest, AClientThatMayWantAReplicaIsToldNoRole) {
  around.is_sentinel = false;
  EXPECT_THAT(Say("INFO replication"), testing::HasSubstr("role:master"));
  around.may_want_replica = [](const Client&) { return true; };
  EXPECT_THAT(Say("INFO replication"), testing::Not(testing::HasSubstr("role:")));
}

TEST_F(SentinelCommandsTest, TheOtherNodesAreSentinels) {
  EXPECT_THAT(Say("SENTINEL SENTINELS any"),
              testing::AllOf(testing::StartsWith("*1\r\n*10\r\n"), HasField("ip", "eu.example"),
                             HasField("runid", NodeIdOf("eu-west-1"))));
  EXPECT_EQ(Say("SENTINEL MYID"), Text(NodeIdOf("us-east-1")));
}

TEST_F(SentinelCommandsTest, TheRedisPortIsAMasterAndSendsSentinelClientsToTheOtherPort) {
  around.is_sentinel = false;
  EXPECT_THAT(Say("SENTINEL MASTERS"), testing::AllOf(testing::StartsWith("-ERR unknown command"),
                                                      testing::HasSubstr("`sentinel` port")));
  EXPECT_EQ(Say("ROLE"), "*3\r\n" + Text("master") + Number(0) + "*0\r\n");
}

TEST_F(SentinelCommandsTest, TheNameChoosesTheMaster) {
  view_.masters = {{"us-east", view_.nodes[0]}, {"eu-west", other_}, {"ap-south", std::nullopt}};
  view_.first_region = "us-east";
  EXPECT_THAT(Say("SENTINEL MASTER eu-west"), HasField("port", "7231"));
  EXPECT_THAT(Say("SENTINEL MASTER any"), HasField("port", "7131"));
  EXPECT_TRUE(HangsUpAt("SENTINEL GET-MASTER-ADDR-BY-NAME ap-south"));
  EXPECT_THAT(Say("SENTINEL MASTERS"),
              testing::AllOf(HasField("name", "mymaster"), HasField("name", "eu-west")));
  EXPECT_THAT(Say("INFO sentinel"),
              testing::HasSubstr("name=eu-west,status=ok,address=eu.example:7231"));
}

TEST_F(SentinelCommandsTest, TheSentinelPortServesNoKeysAndListsOnlyItsLike) {
  EXPECT_THAT(Say("INFO server"), testing::HasSubstr("redis_mode:sentinel"));
  EXPECT_THAT(Say("ROLE"), testing::StartsWith("*2\r\n" + Text("sentinel")));
  for (const char* const line : {"GET k", "SELECT 0", "MULTI", "PUBLISH a b"})
    EXPECT_THAT(Say(line), testing::StartsWith("-ERR unknown command")) << line;
  EXPECT_THAT(Say("SENTINEL SENTINELS any"), HasField("port", "7241"));
  view_.nodes[1].sentinel_port = 0;
  EXPECT_EQ(Say("SENTINEL SENTINELS any"), "*0\r\n");
}

TEST_F(SentinelCommandsTest, Resp3HasMaps) {
  Say("HELLO 3");
  EXPECT_THAT(Say("SENTINEL MASTER any"), testing::StartsWith("%10\r\n"));
  EXPECT_THAT(Say("SENTINEL SENTINELS any"), testing::StartsWith("*1\r\n%5\r\n"));
}

TEST_F(SentinelCommandsTest, OtherWordsAreRefused) {
  EXPECT_THAT(Say("SENTINEL FAILOVER any"), testing::StartsWith("-ERR unknown subcommand"));
  EXPECT_THAT(Say("SENTINEL MASTER"), testing::StartsWith("-ERR wrong number"));
  EXPECT_THAT(Say("SENTINEL HELP"), testing::HasSubstr("+SENTINELS <master-name>\r\n"));
}

TEST_F(SentinelCommandsTest, ARefusedWriteEndsTheConnectionAndItsTransaction) {
  around.is_sentinel = false;
  bool is_shut = false;
  around.why_read_only = [&](const Client&) { return is_shut ? "drained" : ""; };
  Say("SET a 1\r\nMULTI\r\nSET a 2");
  is_shut = true;
  EXPECT_EQ(Say("SET a 3\r\nEXEC"), "-READONLY drained\r\n");
  EXPECT_TRUE(conversation->IsOver());
  Connect();
  EXPECT_EQ(Say("GET a\r\nFLUSHDB"), Text("1") + "-READONLY drained\r\n");
}

}  // namespace
}  // namespace meridian::redis
