// Nodes with shards run under random faults, while their number changes.

#include <gmock/gmock.h>

#include <cstdio>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

RunReport RunWithShards(std::uint64_t seed, Plant plant = Plant::kNothing) {
  // A failed check ends the process, and then this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  return RunSeed(seed, {.plant = plant, .shards = true});
}

TEST(ShardSwarmTest, ThePromisesHold) {
  std::size_t acknowledged = 0;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const RunReport report = RunWithShards(seed);
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "meridian-sim --shards --seed " << seed;
    acknowledged += report.figures.acknowledged;
  }
  EXPECT_GT(acknowledged, 400U);
}

// The region waited for shards that would have started only with its first view.
TEST(ShardSwarmTest, ARegionGetsMoreShardsBeforeItHasJoined) {
  for (const std::uint64_t seed : {99082U, 99090U, 111969U})
    EXPECT_THAT(RunWithShards(seed).violations, testing::IsEmpty()) << seed;
}

TEST(ShardSwarmTest, AHomeThatHasNeverServedIsNotTakenForLost) {
  for (const std::uint64_t seed : {111233U, 112377U, 130167U})
    EXPECT_THAT(RunWithShards(seed).violations, testing::IsEmpty()) << seed;
}

// Its sources ignored a shard whose incarnation had fallen with the loss of its disk.
TEST(ShardSwarmTest, ANewShardIsFilledSoonAfterItHasLostItsDisk) {
  EXPECT_THAT(RunWithShards(152068).violations, testing::IsEmpty());
}

// The search begins with the seed that has found the bug last.
TEST(PlantedBugsInShardsTest, PopsThatAreSettledAtAnotherShardAreFound) {
  std::vector<std::string> violations;
  for (std::uint64_t seed = 8; seed < 60 && violations.empty(); ++seed)
    violations = RunWithShards(seed, Plant::kSettleAtFirstShard).violations;
  EXPECT_THAT(violations, testing::Not(testing::IsEmpty()));
}

}  // namespace
}  // namespace meridian::sim
