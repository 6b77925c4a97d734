// Nodes that run, but whose disks hang or are nearly full.

#include <gmock/gmock.h>

#include "support/redis_talk.h"
#include "support/three_replicas.h"

namespace meridian::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::HasSubstr;

class AilingNodesTest : public testing::Test {
 protected:
  static ClusterOptions ColdRegions() {
    ClusterOptions options = RedisRegions::OptionsOf(2, 3);
    options.cache.keeps = milliseconds(200);
    options.row_cache_bytes = 0;
    return options;
  }
  AilingNodesTest() {
    EXPECT_EQ(r_.Say(1, "ZADD k 1 ada"), "1");
    EXPECT_EQ(r_.Say(1, "SET other 1"), "OK");
    s_.RunFor(seconds(2));
  }
  ProcessId Primary(std::size_t place) {
    return NodeProcess({1}, s_.cluster().ring({1}).ListOf({{1}, {0}})->nodes.at(place));
  }
  void SetRoom(const std::vector<ProcessId>& nodes, DiskRoom room) {
    for (const ProcessId node : nodes) s_.SetRoom(node, room);
    s_.RunFor(seconds(1));
  }
  Health HealthOf(ProcessId node) { return s_.cluster().ring_node(node).health(); }
  bool HoldsValue(ProcessId node, const Bytes& key) {
    return std::ranges::any_of(r_.RowsAt(node, key), [](const auto& one) {
      return std::ranges::any_of(one.second.versions, &crdt::Version::HasClientValue);
    });
  }

  RedisRegions r_{ColdRegions()};
  Scenario& s_ = r_.s;
  const ProcessId a_ = Primary(0);
  const ProcessId b_ = Primary(1);
  const ProcessId c_ = Primary(2);
};

TEST_F(AilingNodesTest, CommandsThatWaitForAHungDiskAreRunByAPeer) {
  s_.cluster().at(a_).SetReadsHang(true);
  const LaterReply own = BeginRedis(s_, a_, {"INCR", "other"});
  EXPECT_EQ(r_.Say(c_, "ZRANGE k 0 -1"), "ada");
  EXPECT_EQ(AwaitRedis(s_, own), ":2\r\n");
  s_.RunFor(seconds(4));
  EXPECT_THAT(s_.Status(a_), HasSubstr("hangs in a read"));
  EXPECT_EQ(s_.Get(a_, "other", {.space = "last"}).status, api::Status::kOk);
  EXPECT_EQ(s_.Ask(a_, api::ListKeys{"last"}).status, api::Status::kOk);
}

TEST_F(AilingNodesTest, ADiskThatHasHungIsTrustedAgainAfterHalfAMinute) {
  s_.cluster().at(a_).SetReadsHang(true);
  r_.Say(a_, "GET other");
  s_.RunFor(seconds(7));
  EXPECT_EQ(HealthOf(a_).fitness(), Fitness::kUnable);
  s_.cluster().at(a_).SetReadsHang(false);
  s_.RunFor(seconds(25));
  EXPECT_EQ(HealthOf(a_).fitness(), Fitness::kSlow);
  s_.RunFor(seconds(7));
  EXPECT_EQ(HealthOf(a_), Health{});
}

TEST_F(AilingNodesTest, AStandstillDoesNotCountAgainstTheDisk) {
  s_.cluster().at(a_).SetReadsHang(true);
  BeginRedis(s_, a_, {"GET", "other"});
  s_.RunFor(milliseconds(600));
  s_.Pause(a_);
  s_.RunFor(seconds(10));
  s_.Resume(a_);
  s_.RunFor(milliseconds(10));
  EXPECT_FALSE(HealthOf(a_).is_disk_slow);
}

TEST_F(AilingNodesTest, AScarceDiskTakesDeletesButNoValues) {
  SetRoom({a_}, DiskRoom::kScarce);
  s_.cluster().network().SetRewrite([](const Message& message) {
    return ThreeReplicas::Is<local::CatchUpRows>(message) ? local::Pack(local::Ping{})
                                                          : message.body;
  });
  EXPECT_EQ(r_.Say(a_, "SET near 1"), "OK");
  EXPECT_EQ(r_.Say(2, "SET far 1"), "OK");
  EXPECT_EQ(r_.Say(a_, "SET {k}2 1, DEL k"), "OK 1");
  EXPECT_EQ(r_.Say(2, "DEL other"), "1");
  s_.RunFor(seconds(1));
  for (const char* const key : {"near", "far", "{k}2", "k", "other"})
    EXPECT_FALSE(HoldsValue(a_, key)) << key;
  s_.cluster().network().SetRewrite({});
  SetRoom({a_}, DiskRoom::kPlenty);
  r_.Sync();
  EXPECT_TRUE(HoldsValue(a_, "near"));
}

TEST_F(AilingNodesTest, ASetThatLowDisksRefuseLeavesWhatItWouldHaveReplaced) {
  SetRoom({a_, b_, c_}, DiskRoom::kLow);
  for (const char* const command : {"SET k 1", "MSET k 1 other 2"}) {
    EXPECT_THAT(r_.Say(a_, command), HasSubstr("ERR the disk of")) << command;
    EXPECT_EQ(r_.Say(a_, "ZRANGE k 0 -1"), "ada") << command;
  }
}

TEST_F(AilingNodesTest, ASetThatLowDisksRefuseFailsNoOtherCommandOfItsPipeline) {
  ASSERT_EQ(r_.Say(a_, "MSET {t}a 1 {t}b 2"), "OK");
  SetRoom({a_, b_, c_}, DiskRoom::kLow);
  const auto refused = HasSubstr("nearly full");
  RedisTalk talk(s_, c_);
  EXPECT_THAT(talk.Send(CommandsOf("GET {t}a, SET {t}c 3", "k")),
              testing::ElementsAre("1", refused));
  EXPECT_THAT(talk.Send(CommandsOf("DEL {t}a, SET {t}c 3, GET {t}b, INCR {t}b", "k")),
              testing::ElementsAre("1", refused, "2", refused));
}

TEST_F(AilingNodesTest, DisksThatWriteNothingStillServeRankings) {
  SetRoom({a_, b_, c_}, DiskRoom::kNone);
  for (const ProcessId node : {a_, c_}) {
    std::vector<std::string> replies;
    std::make_shared<RedisConnection>(s_.cluster(), node, RedisConnectionOptions{})
        ->Send({{"ZRANGE", "k", "0", "-1"}, {"ZREM", "k", "ada"}, {"ZCARD", "k"}},
               [&](std::size_t, const Bytes& reply) { replies.push_back(PlainReply(reply)); });
    s_.RunFor(seconds(1));
    ASSERT_THAT(replies, testing::ElementsAre("ada", HasSubstr("is full"), "1"));
    EXPECT_THAT(r_.Say(node, "ZCARD k"), HasSubstr("is full")) << "this one has to be ordered";
  }
}

TEST_F(AilingNodesTest, AScarceMajorityRefusesValuesAtOnceAndServesTheRest) {
  SetRoom({a_, b_}, DiskRoom::kScarce);
  const Instant began = s_.now();
  for (const ProcessId node : {a_, c_}) {
    const api::ClientAnswer refused = s_.Put(node, "milk", "1");
    EXPECT_THAT(refused.message, HasSubstr("nearly full"));
    EXPECT_FALSE(refused.maybe);
    EXPECT_THAT(r_.Say(node, "ZADD k 2 bob"), HasSubstr("nearly full"));
    EXPECT_EQ(r_.Say(node, "ZRANGE k 0 -1"), "ada");
  }
  EXPECT_LT(s_.now() - began, milliseconds(500));
  EXPECT_EQ(r_.Say(a_, "DEL k"), "1");
  EXPECT_EQ(s_.Ask(a_, api::ReadRootedBackup{{{{1}, {0}}, true, {}, {}}}).status, api::Status::kOk);
  EXPECT_EQ(r_.AwaitNoRows(), "");
}

TEST(SilentReplicaTest, AListingWaitsForItOnlyOnce) {
  Scenario s(TopologyShape{.nodes = 3, .partition_bits = 8, .regions = 1});
  s.RunFor(seconds(2));
  for (int i = 0; i < 20; ++i) s.Put(Scenario::Node(1, 1), std::to_string(i), "v");
  s.Cut(Scenario::Node(1, 1), Scenario::Node(1, 3));
  const api::ClientAnswer answer = s.Ask(Scenario::Node(1, 1), api::ListKeys{"default"});
  ASSERT_EQ(answer.status, api::Status::kOk) << answer.message;
  const auto page = OrStop(Decode<api::KeyPage>(answer.values.at(0)));
  EXPECT_EQ(page.keys.size(), 20U);
  EXPECT_EQ(page.next, "");
}

}  // namespace
}  // namespace meridian::sim
