#include "api/global_quorum.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// Regions 1 to `regions` hold the placement, and those above `complete` are joining.
bool IsMajorityOf(std::uint16_t regions, std::uint16_t complete, const std::vector<int>& holders) {
  topology::Placement placement;
  for (std::uint16_t id = 1; id <= regions; ++id) placement.replicas[{id}] = 3;
  return IsWriteMajority(
      placement, [&](RegionId region) { return std::ranges::count(holders, region.value) != 0; },
      [&](RegionId region) { return region.value > complete; });
}

TEST(GlobalQuorumRulesTest, AWriteNeedsMoreThanHalfOfTheRegions) {
  EXPECT_TRUE(IsMajorityOf(1, 1, {1}));
  EXPECT_FALSE(IsMajorityOf(2, 2, {1}));
  EXPECT_TRUE(IsMajorityOf(3, 3, {1, 3}));
  EXPECT_FALSE(IsMajorityOf(4, 4, {1, 3}));
}

TEST(GlobalQuorumRulesTest, WhileRegionsJoinItNeedsTheOldAndTheNewMajority) {
  EXPECT_FALSE(IsMajorityOf(5, 3, {3, 4, 5}));
  EXPECT_FALSE(IsMajorityOf(5, 3, {1, 2}));
  EXPECT_TRUE(IsMajorityOf(5, 3, {1, 2, 5}));
  EXPECT_FALSE(IsMajorityOf(3, 2, {1, 3}));
}

}  // namespace
}  // namespace meridian::api
