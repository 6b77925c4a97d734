// Runs in which whole regions lose their disks (sim/rebuild_run.h), and the bugs that they must
// find.

#include <gmock/gmock.h>

#include <cstdio>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

RunReport RunWithRebuilds(std::uint64_t seed, Plant plant = Plant::kNothing) {
  // A failed check ends the process, and then this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  RunOptions options;
  options.rebuilds = true;
  options.plant = plant;
  return RunSeed(seed, options);
}

bool IsFoundByRebuilds(Plant plant, const std::string& words, std::uint64_t first_seed = 1) {
  for (std::uint64_t seed = first_seed; seed <= 40; ++seed) {
    for (const std::string& violation : RunWithRebuilds(seed, plant).violations) {
      if (violation.starts_with(words)) return true;
    }
  }
  return false;
}

TEST(RebuildSwarmTest, NoCountIsLostAndNothingIsGivenTwice) {
  std::string drawn;
  std::size_t acknowledged = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const RunReport report = RunWithRebuilds(seed);
    EXPECT_THAT(report.violations, testing::IsEmpty())
        << "meridian-sim --rebuilds --trace --seed " << seed;
    drawn += report.drawn;
    acknowledged += report.figures.acknowledged;
  }
  EXPECT_GT(acknowledged, 1000U);
  for (const char* const strike : {"is wiped", "gets copies", "gets snapshots", "and forced"}) {
    EXPECT_THAT(drawn, testing::HasSubstr(strike));
  }
}

// 9157: a forced region counted in a generation that the others had compacted.
TEST(RebuildSwarmTest, SeedsThatFailedKeepThePromisesNow) {
  EXPECT_THAT(RunWithRebuilds(9157).violations, testing::IsEmpty());
}

TEST(RebuildSwarmTest, ASeedLeavesOneTrace) {
  EXPECT_EQ(RunWithRebuilds(1).trace_hash, RunWithRebuilds(1).trace_hash);
}

// Only one region increments each score, so nothing but a forgotten total makes this bug show.
TEST(PlantedBugsInRebuildsTest, ATotalThatReplacesAForgottenOneIsFound) {
  EXPECT_TRUE(IsFoundByRebuilds(Plant::kSetScores, "miscounted: board", 11));
}

TEST(PlantedBugsInRebuildsTest, AnEmptyRegionThatServesAtOnceIsFound) {
  EXPECT_TRUE(IsFoundByRebuilds(Plant::kTrustEmptyDisks, "given twice: "));
}

}  // namespace
}  // namespace meridian::sim
