// Prefixes move under random faults (sim/moves/move_run.h), and its checks find planted bugs.

#include <gmock/gmock.h>

#include <cstdio>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

RunReport RunWithMoves(std::uint64_t seed, Plant plant = Plant::kNothing) {
  // A failed check ends the process, and then this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  RunOptions options;
  options.moves = true;
  options.plant = plant;
  return RunSeed(seed, options);
}

// The search begins with the seed that has found the bug last.
bool IsFoundByMoves(Plant plant, std::uint64_t first_seed) {
  for (std::uint64_t seed = first_seed; seed < first_seed + 400; ++seed) {
    for (const std::string& violation : RunWithMoves(seed, plant).violations) {
      if (violation.starts_with("lost: ") || violation.starts_with("returned: ") ||
          violation.starts_with("stale: "))
        return true;
    }
  }
  return false;
}

TEST(MoveSwarmTest, NothingIsLostDoubledOrBroughtBack) {
  std::size_t acknowledged = 0;
  std::size_t with_moves = 0;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const RunReport report = RunWithMoves(seed);
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "meridian-sim --moves --seed " << seed;
    acknowledged += report.figures.acknowledged;
    with_moves += report.drawn.find("; 0 moves") == std::string::npos ? 1U : 0U;
  }
  EXPECT_GT(acknowledged, 4000U);
  EXPECT_GE(with_moves, 5U);
}

TEST(MoveSwarmTest, ACommandThatMeetsTheRemovalOfItsHomeIsRoutedAnew) {
  EXPECT_THAT(RunWithMoves(38000088).violations, testing::IsEmpty());
}

TEST(MoveSwarmTest, AWriteThatAnOutageLeavesInVotesReachesAllRegions) {
  EXPECT_THAT(RunWithMoves(47002909).violations, testing::IsEmpty());
}

TEST(PlantedBugsInMovesTest, ChangesThatAreNotCopiedAreFound) {
  EXPECT_TRUE(IsFoundByMoves(Plant::kForgetChanges, 3));
}

TEST(PlantedBugsInMovesTest, ACommitBeforeTheRegionsHaveDrainedIsFound) {
  EXPECT_TRUE(IsFoundByMoves(Plant::kSkipDrain, 173));
}

}  // namespace
}  // namespace meridian::sim
