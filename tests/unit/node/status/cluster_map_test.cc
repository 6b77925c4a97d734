#include "node/status/cluster_map.h"

#include <gmock/gmock.h>

#include <set>

#include "base/cluster_slot.h"
#include "support/local_node.h"

namespace meridian::node {
namespace {

topology::Topology ServingRedis(std::uint32_t nodes) {
  topology::Topology topology = local::SmallTopology(nodes);
  for (topology::Node& node : topology.regions[0].nodes) {
    node.redis = {"127.0.0.1", static_cast<std::uint16_t>(7130 + node.id.value)};
  }
  return topology;
}

class ClusterMapTest : public testing::Test {
 protected:
  api::ClusterMap Map() const { return ClusterMapOf(ring_, liveness_, {1}); }
  // Who is asked first for this key.
  std::string FirstFor(const api::ClusterMap& map, const Bytes& key) const {
    for (const api::SlotRange& range : map.ranges) {
      if (SlotOf(key) <= range.last) return map.nodes.at(range.nodes.at(0)).name;
    }
    return "nobody";
  }

  topology::Ring ring_{ServingRedis(5), local::NodeOf(1)};
  local::Liveness liveness_;
};

TEST_F(ClusterMapTest, EachSlotIsOfThePrimariesOfItsKeys) {
  const api::ClusterMap map = Map();
  std::uint32_t next = 0;
  for (const api::SlotRange& range : map.ranges) {
    EXPECT_EQ(range.first, next);
    EXPECT_EQ(range.nodes.size(), 3U);
    next = range.last + 1U;
  }
  EXPECT_EQ(next, 16384U);
  for (int i = 0; i < 50; ++i) {
    const crdt::RowKey key = local::KeyOf("key" + std::to_string(i), local::kLast);
    const auto* const list = ring_.ListOf(ring_.PartitionOfToken({1}, key.token()));
    EXPECT_EQ(FirstFor(map, key.key), "r1-" + std::to_string(list->nodes[0].value));
  }
}

TEST_F(ClusterMapTest, AllSlotsOfAHomeAreOfItsOnePartition) {
  topology::Topology topology = ServingRedis(5);
  topology.placements[0].home = topology.regions[0].id;
  const topology::Ring ring(topology, local::NodeOf(1));
  const api::ClientAnswer answer = ClusterMapAnswer(ring, liveness_, topology.namespaces[0].name);
  const Result<api::ClusterMap> map = Decode<api::ClusterMap>(answer.values.at(0));
  ASSERT_EQ(map->ranges.size(), 1U);
  EXPECT_EQ(map->ranges[0].last, 16383);
  const auto* const list = ring.ListOf({{1}, topology.PartitionOfHome({1})});
  EXPECT_EQ(FirstFor(*map, "any"), "r1-" + std::to_string(list->nodes[0].value));
}

TEST_F(ClusterMapTest, NobodyIsSentToANodeThatIsDown) {
  liveness_.Set({2}, local::PeerState::kDown);
  const api::ClusterMap map = Map();
  EXPECT_FALSE(map.nodes.at(1).is_up);
  for (const api::SlotRange& range : map.ranges) EXPECT_NE(range.nodes.at(0), 1U);
}

TEST_F(ClusterMapTest, WhereNoPrimaryIsUpAnyNodeServes) {
  for (const std::uint32_t node : {2U, 3U, 4U, 5U}) {
    liveness_.Set({node}, local::PeerState::kDown);
  }
  for (const api::SlotRange& range : Map().ranges) EXPECT_EQ(range.nodes.at(0), 0U);
}

TEST_F(ClusterMapTest, AnUnknownNamespaceIsRefused) {
  EXPECT_EQ(ClusterMapAnswer(ring_, liveness_, "last").status, api::Status::kOk);
  EXPECT_EQ(ClusterMapAnswer(ring_, liveness_, "carts").status, api::Status::kBadRequest);
}

}  // namespace
}  // namespace meridian::node
