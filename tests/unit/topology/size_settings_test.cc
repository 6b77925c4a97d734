#include "topology/size_settings.h"

#include <gmock/gmock.h>

namespace meridian::topology {
namespace {

Topology TopologyWithValues(std::uint32_t mebibytes, std::uint16_t regions) {
  Topology topology;
  topology.limits.value_bytes = mebibytes << 20;
  Placement& placement = topology.placements.emplace_back();
  for (std::uint16_t id = 1; id <= regions; ++id) placement.replicas[{id}] = 3;
  return topology;
}

TEST(SizeSettingsTest, ConcurrentValuesOfAllRegionsMustFitIntoARow) {
  EXPECT_EQ(ObjectionToSizes(TopologyWithValues(4, 32)), "") << "Release 0.4 accepts this.";
  EXPECT_EQ(ObjectionToSizes(TopologyWithValues(16, 8)), "");
  EXPECT_THAT(ObjectionToSizes(TopologyWithValues(16, 16)),
              testing::EndsWith("limits.value_bytes to 8388608"));
}

TEST(SizeSettingsTest, OnlyLargeValuesNeedABudget) {
  EXPECT_EQ(NoteOnBudget({.value_bytes = 4 << 20}), "");
  EXPECT_THAT(NoteOnBudget({.value_bytes = 16 << 20}), testing::HasSubstr("--memory 640M"));
}

}  // namespace
}  // namespace meridian::topology
