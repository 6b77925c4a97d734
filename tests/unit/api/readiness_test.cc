#include "api/readiness.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

TEST(ReadinessTest, UpToFivePercentOfThePartitionsMayLackAQuorum) {
  const topology::Ring ring(ThreeRegions(), Node(1));
  EXPECT_EQ(JudgeReadiness(ring, {100, 5, true}).status, Status::kOk);
  EXPECT_EQ(JudgeReadiness(ring, {100, 6, true}).status, Status::kUnavailable);
}

TEST(ReadinessTest, ARegionWhosePeersAreAllAwayNeedNotCatchUp) {
  topology::Topology topology = ThreeRegions();
  topology.regions[1].away = true;
  EXPECT_EQ(JudgeReadiness({topology, Node(1)}, {8}).status, Status::kUnavailable);
  topology.regions[2].away = true;
  EXPECT_EQ(JudgeReadiness({topology, Node(1)}, {8}).status, Status::kOk);
}

TEST(ReadinessTest, LagCountsOnlyIfAskedAndAnotherRegionIsWithinTheLimit) {
  const topology::Ring ring(ThreeRegions(), Node(1));
  const ReadinessEvidence behind{8, 0, true, 0, false, 9050, 3000};
  EXPECT_EQ(JudgeReadiness(ring, behind).status, Status::kOk);
  EXPECT_EQ(JudgeReadiness(ring, behind, 2999).status, Status::kOk);
  EXPECT_EQ(JudgeReadiness(ring, behind, 3000).status, Status::kUnavailable);
  EXPECT_EQ(JudgeReadiness(ring, behind, 9050).status, Status::kOk);
  const ReadinessEvidence together{8, 0, true, 0, false, 3400, 2500};
  EXPECT_EQ(JudgeReadiness(ring, together, 3000).status, Status::kOk) << "Its report is older.";
}

}  // namespace
}  // namespace meridian::api
