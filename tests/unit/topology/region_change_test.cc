#include "topology/region_change.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"
#include "topology/topology_text.h"
#include "topology/topology_writer.h"

namespace meridian::topology {
namespace {

using meridian::test::kEverywhere;
using meridian::test::ThreeRegions;
using testing::HasSubstr;

// As a file has it: with addresses.
Topology OnHosts() {
  Topology topology = ThreeRegions(3);
  topology.partition_bits = 6;
  return std::get<Topology>(ParseTopology(WriteTopology(topology)));
}

TEST(RegionChangeTest, ANewRegionIsLikeAnotherAndClashesWithNone) {
  const auto next = WithRegion(OnHosts(), {"sa-east", "eu-west", {}});
  ASSERT_TRUE(next);
  EXPECT_EQ(next->epoch.value, 2U);
  const Region& region = next->regions.back();
  EXPECT_EQ(region.id.value, 4);
  EXPECT_EQ(region.nodes.at(2).name, "sa-east-3");
  EXPECT_EQ(next->FindPlacement(kEverywhere)->replicas.at(region.id), 3U);
  const auto read = ParseTopology(WriteTopology(*next));
  EXPECT_TRUE(std::holds_alternative<Topology>(read)) << "no port is taken twice";
}

TEST(RegionChangeTest, ItStandsOnItsHosts) {
  const auto next = WithRegion(OnHosts(), {"sa-east", "eu-west", {"10.0.0.1", "10.0.0.2", "::1"}});
  ASSERT_TRUE(next);
  EXPECT_EQ(next->regions.back().nodes[2].ring.host, "::1");
  EXPECT_EQ(next->regions.back().gateways[0].wan.host, "10.0.0.1");
  EXPECT_EQ(next->regions.back().nodes[0].http.port, next->regions[1].nodes[0].http.port);
}

TEST(RegionChangeTest, AGatewayWithTheNodesPortsNeedsAHostOfItsOwn) {
  Topology present = OnHosts();
  Region& like = present.regions[1];
  like.gateways.resize(1);
  like.gateways[0].http.port = like.nodes[0].http.port;
  EXPECT_THAT(WithRegion(present, {"x", like.name, {"a", "b", "c"}}).error().message,
              HasSubstr("would share port"));
  const auto next = WithRegion(present, {"x", like.name, {"a", "b", "c", "d"}});
  ASSERT_TRUE(next);
  EXPECT_EQ(next->regions.back().gateways[0].http.host, "d");
}

TEST(RegionChangeTest, WhatCannotBeIsRefusedWithAReason) {
  const Topology present = OnHosts();
  EXPECT_THAT(WithRegion(present, {"x", "nowhere", {}}).error().message, HasSubstr("nowhere"));
  EXPECT_THAT(WithRegion(present, {"eu-west", "eu-west", {}}).error().message,
              HasSubstr("already"));
  EXPECT_THAT(WithRegion(present, {"x", "eu-west", {"one"}}).error().message,
              HasSubstr("has 3 nodes"));
  Topology alone = present;
  alone.regions[1].gateways.clear();
  EXPECT_THAT(WithRegion(alone, {"x", "eu-west", {}}).error().message,
              HasSubstr("eu-west has no gateway"));
  EXPECT_FALSE(WithoutRegion(present, "nowhere", false));
  EXPECT_THAT(WithoutRegion(present, "us-east", true).error().message,
              HasSubstr("us-only is held by us-east alone"));
}

TEST(RegionChangeTest, ARegionLeavesFirstAndHoldsNothingOnceItIsRemoved) {
  const auto leaving = WithoutRegion(OnHosts(), "ap-south", false);
  ASSERT_TRUE(leaving);
  EXPECT_EQ(leaving->regions[2].state, RegionState::kLeaving);
  EXPECT_TRUE(leaving->FindPlacement(kEverywhere)->replicas.contains({3}));
  const auto removed = WithoutRegion(*leaving, "ap-south", true);
  ASSERT_TRUE(removed);
  EXPECT_FALSE(removed->FindPlacement(kEverywhere)->replicas.contains({3}));
  EXPECT_EQ(removed->epoch.value, 3U);
  EXPECT_FALSE(WithoutRegion(*removed, "ap-south", true)) << "once is enough";
  EXPECT_FALSE(WithState(*removed, "ap-south", RegionState::kServing));
}

TEST(RegionChangeTest, ADrainedRegionServesAndDecidesOn) {
  const auto drained = WithState(OnHosts(), "us-east", RegionState::kDrained);
  ASSERT_TRUE(drained);
  EXPECT_EQ(drained->DecidingRegion()->name, "us-east");
}

}  // namespace
}  // namespace meridian::topology
