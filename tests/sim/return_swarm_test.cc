// Runs in which whole regions stop and return (sim/return_run.h), and the bugs that they must find.

#include <gmock/gmock.h>

#include <cstdio>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

RunReport RunWithReturns(std::uint64_t seed, Plant plant = Plant::kNothing) {
  // A failed check ends the process, and then this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  RunOptions options;
  options.returns = true;
  options.plant = plant;
  return RunSeed(seed, options);
}

bool IsFoundByReturns(Plant plant, const std::string& words, std::uint64_t first_seed = 1) {
  for (std::uint64_t seed = first_seed; seed <= 60; ++seed) {
    for (const std::string& violation : RunWithReturns(seed, plant).violations) {
      if (violation.find(words) != std::string::npos) return true;
    }
  }
  return false;
}

TEST(ReturnSwarmTest, NothingIsStaleLostOrGivenTwice) {
  std::string drawn;
  std::size_t acknowledged = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const RunReport report = RunWithReturns(seed);
    EXPECT_THAT(report.violations, testing::IsEmpty())
        << "meridian-sim --returns --trace --seed " << seed;
    drawn += report.drawn;
    acknowledged += report.figures.acknowledged;
  }
  EXPECT_GT(acknowledged, 1000U);
  for (const char* const strike :
       {"returns", "gets snapshots", "r1 is wiped", "the same clocks", "writes no merged data"}) {
    EXPECT_THAT(drawn, testing::HasSubstr(strike));
  }
}

TEST(PlantedBugsInReturnsTest, ARegionThatServesBeforeItHasCaughtUpIsFound) {
  EXPECT_TRUE(IsFoundByReturns(Plant::kServeOnReturn, "stale: "));
}

TEST(PlantedBugsInReturnsTest, AnIncarnationThatIsUsedAgainIsFound) {
  EXPECT_TRUE(IsFoundByReturns(Plant::kMintUnasked, "names two versions", 13));
}

TEST(PlantedBugsInReturnsTest, ALostHomeThatServesEmptyIsFound) {
  EXPECT_TRUE(IsFoundByReturns(Plant::kOpenLostHomes, "given twice: invoice", 9));
}

// In these runs, nothing but the record of who has held the home tells of its region.
TEST(PlantedBugsInReturnsTest, ItIsFoundInARegionThatWritesNoMergedData) {
  for (std::uint64_t seed = 3; seed <= 180; seed += 3) {
    const RunReport report = RunWithReturns(seed, Plant::kOpenLostHomes);
    if (report.drawn.find("no merged data") == std::string::npos) continue;
    for (const std::string& violation : report.violations) {
      if (violation.find("given twice: invoice") != std::string::npos) return;
    }
  }
  ADD_FAILURE() << "no seed has found it";
}

}  // namespace
}  // namespace meridian::sim
