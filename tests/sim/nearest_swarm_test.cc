// Clients that read the nearest copy under random faults, and the bugs that their checker must
// find.

#include <gmock/gmock.h>

#include <iostream>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

bool IsFoundByNearestReads(Plant plant, const std::string& words, std::uint64_t first) {
  for (std::uint64_t seed = first; seed < first + 30; ++seed) {
    std::cout << "seed " << seed << '\n';
    const RunReport report = RunSeed(seed, {.plant = plant, .storm = std::chrono::seconds(12)});
    const auto says_so = [&](const std::string& said) { return said.starts_with(words); };
    if (std::ranges::any_of(report.violations, says_so)) return true;
  }
  return false;
}

TEST(NearestSwarmTest, SeedsKeepThePromises) {
  std::size_t judged = 0;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const RunReport report = RunSeed(seed, {.nearest = true});
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "--nearest --seed " << seed;
    judged += report.figures.operations;
  }
  EXPECT_GT(judged, 2000U);
}

TEST(PlantedBugsInNearestReadsTest, ACopyThatLacksTheConnectionsWriteIsFound) {
  EXPECT_TRUE(IsFoundByNearestReads(Plant::kNeedNoDots, "unseen write: ", 7));
}

TEST(PlantedBugsInNearestReadsTest, AStandbyThatLacksTheConnectionsWriteIsFound) {
  EXPECT_TRUE(IsFoundByNearestReads(Plant::kNeedNoEntries, "unseen write: ", 62));
}

TEST(PlantedBugsInNearestReadsTest, AStandbyThatIsTooFarBehindIsFound) {
  EXPECT_TRUE(IsFoundByNearestReads(Plant::kFreshStandbys, "too stale: ", 54));
}

}  // namespace
}  // namespace meridian::sim
