#include "local/coordinator/confirmation_watch.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::local {
namespace {

using std::chrono::seconds;

TEST(ConfirmationWatchTest, OnlyAConfirmedWriteOfTheSamePlacementEndsItsProblem) {
  const topology::Topology topology = test::ThreeRegions();
  const PlacementId placement = topology.placements.front().id;
  ConfirmationWatch watch;
  const Instant now = Instant{} + seconds(100);
  const auto problems = [&] {
    api::Report report("node");
    watch.Describe(now, topology, topology.regions.front().id, "global_quorum", report);
    return report.problems();
  };
  watch.OnTimedOut(now - seconds(8), placement);
  EXPECT_EQ(problems(), 0U);
  watch.OnTimedOut(now, placement);
  watch.OnConfirmed({static_cast<std::uint16_t>(placement.value + 1)});
  EXPECT_EQ(problems(), 1U);
  watch.OnConfirmed(placement);
  EXPECT_EQ(problems(), 0U);
}

}  // namespace
}  // namespace meridian::local
