#include "node/status/region_readiness.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words
using api::Status;
using testing::HasSubstr;

TEST(RegionReadinessTest, ARegionIsReadyOnceItHoldsWhatTheOthersHeld) {
  const topology::Ring ring(ThreeRegions(3), Node(1));
  RegionReadiness readiness;
  EXPECT_THAT(readiness.Answer(At(0s), ring, 0).message, HasSubstr("no gateway"));
  readiness.OnStanding(At(0s), {}, {.returned = {false, 12}});
  EXPECT_THAT(readiness.Answer(At(0s), ring, 0).message, HasSubstr("lacks at least 12 mutations"));
  readiness.OnStanding(At(0s), {}, {.returned = {true, 0}});
  EXPECT_EQ(readiness.Answer(At(0s), ring, 0).status, Status::kOk);
  readiness.OnStanding(At(0s), {}, {.returned = {false, 3}});
  EXPECT_EQ(readiness.Answer(At(0s), ring, 0).status, Status::kOk) << "only its gateway is new";
  EXPECT_THAT(readiness.Answer(At(0s), ring, 1).message, HasSubstr("lack a quorum"));
}

TEST(RegionReadinessTest, AReadyRegionSaysWhatIsAmiss) {
  topology::Topology topology = ThreeRegions(3);
  topology.partition_bits = 6;
  const topology::Ring ring(topology, Node(1));
  RegionReadiness readiness;
  readiness.OnStanding(At(0s), {}, {.returned = {true, 0}});
  EXPECT_THAT(
      readiness.Answer(At(0s), ring, 2, std::nullopt, 1).values,
      testing::ElementsAre(R"({"status":"ready","isolated":true,)"
                           R"("partitions_without_quorum":2,"partitions_without_room":1})"));
  local::RegionStanding standing;
  standing.hears_others = true;
  standing.lag_ms = 9050;
  readiness.OnStanding(At(0s), {}, standing);
  EXPECT_THAT(readiness.Answer(At(0s), ring, 0).values,
              testing::ElementsAre(R"({"status":"ready","lag_seconds":9.05})"));
}

TEST(RegionReadinessTest, ADrainedRegionSendsItsClientsAway) {
  topology::Topology topology = ThreeRegions(3);
  topology.regions[0].state = topology::RegionState::kDrained;
  RegionReadiness readiness;
  readiness.OnStanding(At(0s), {}, {.returned = {true, 0}});
  EXPECT_THAT(readiness.Answer(At(0s), topology::Ring(topology, Node(1)), 0).message,
              HasSubstr("drained"));
}

TEST(RegionReadinessTest, OneThatIsAloneNeedsNoWord) {
  topology::Topology topology = ThreeRegions(3);
  topology.regions.resize(1);
  topology.placements = {{kEverywhere, "everywhere", {{kUs, 3}}}};
  EXPECT_EQ(RegionReadiness().Answer(At(0s), topology::Ring(topology, Node(1)), 0).status,
            Status::kOk);
}

}  // namespace
}  // namespace meridian::node
