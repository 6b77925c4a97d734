#include "topology/shared_hosts.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::topology {
namespace {

// The first two nodes are in racks a and b.
Topology WithRingAddresses(const Address& first, const Address& second) {
  Topology topology = meridian::test::ThreeRegions();
  std::vector<Node>& nodes = topology.regions[0].nodes;
  nodes[0].rack = "a";
  nodes[0].ring = first;
  nodes[1].rack = "b";
  nodes[1].ring = second;
  return topology;
}

TopologyPlan PlanOfHosts(const Topology& present, Topology next) {
  Tables tables;
  for (const Region& region : present.regions)
    tables.emplace(region.id, PartitionTable::Build(present, region.id));
  ++next.epoch.value;
  return PlanChange(present, tables, next);
}

TEST(SharedHostsTest, AChangeThatPutsTwoRacksOnOneHostIsRefused) {
  const Topology apart = WithRingAddresses({"db1", 1}, {"db2", 2});
  EXPECT_THAT(
      PlanOfHosts(apart, WithRingAddresses({"db1", 1}, {"DB1", 2, "0.0.0.0"})).refusals,
      testing::ElementsAre(testing::StartsWith(
          "host db1 has nodes of several racks (us-east-1 in rack a, us-east-2 in rack b)")));
}

TEST(SharedHostsTest, AHostThatWasSharedBeforeStopsNoChange) {
  const Topology shared = WithRingAddresses({"10.0.0.1", 1}, {"10.0.0.1", 2});
  const TopologyPlan plan = PlanOfHosts(shared, shared);
  EXPECT_THAT(plan.refusals, testing::IsEmpty());
  EXPECT_THAT(plan.notes, testing::Contains(WarningsOfSharedHosts(shared).at(0)));
}

TEST(SharedHostsTest, LoopbackAndMachinesBehindOneAddressPass) {
  const std::vector<std::pair<Address, Address>> pairs{
      {{"127.0.0.1", 1}, {"127.0.0.1", 2}},
      {{"::1", 1}, {"::1", 2}},
      {{"localhost", 1}, {"localhost", 2}},
      {{"203.0.113.8", 1, "10.0.0.1"}, {"203.0.113.8", 2, "10.0.0.2"}},
      {{"proxy", 1, "", 7111}, {"proxy", 2, "", 7111}}};
  for (const auto& [first, second] : pairs)
    EXPECT_THAT(WarningsOfSharedHosts(WithRingAddresses(first, second)), testing::IsEmpty());
}

TEST(SharedHostsTest, OneRackAnEmptyNodeAndAnotherRegionPass) {
  Topology one_rack = WithRingAddresses({"10.0.0.1", 1}, {"10.0.0.1", 2});
  Topology emptied = one_rack;
  one_rack.regions[0].nodes[1].rack = "a";
  one_rack.regions[1].nodes[0].ring = {"10.0.0.1", 1};
  emptied.regions[0].nodes[1].weight = 0;
  EXPECT_THAT(WarningsOfSharedHosts(one_rack), testing::IsEmpty());
  EXPECT_THAT(WarningsOfSharedHosts(emptied), testing::IsEmpty());
}

}  // namespace
}  // namespace meridian::topology
