// The swarm: seeds 1 to 300, each run twice, and every seed that ever failed (scripts/seeds.txt).
//
// MERIDIAN_SIM_SEEDS says how many instead of 300. In shards, so that several cores can share
// them.

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

constexpr std::uint64_t kSeedsByDefault = 300;
constexpr std::uint64_t kShards = 6;

std::uint64_t SeedsWanted() {
  const char* const wanted = std::getenv("MERIDIAN_SIM_SEEDS");
  return wanted == nullptr ? kSeedsByDefault : std::strtoull(wanted, nullptr, 10);
}

// Runs the seed, and reports its violations as failures.
RunReport CheckedRunOf(std::uint64_t seed, const RunOptions& options = {}) {
  // Before the run: a failed check within it ends the process, and this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  RunReport report = RunSeed(seed, options);
  std::string flags = options.cold ? " --cold" : "";
  if (options.homes) flags += *options.homes ? " --homes" : " --no-homes";
  if (options.failovers) flags += " --failovers";
  if (options.crowds) flags += " --crowds";
  if (options.nearest) flags += " --nearest";
  for (const std::string& violation : report.violations) {
    ADD_FAILURE() << violation << "\n  drawn: " << report.drawn << "\n  again: meridian-sim --seed "
                  << seed << flags << " --trace";
  }
  // A run with failovers has no other clients than those of the home.
  const auto done = options.failovers ? report.figures.home.judged : report.figures.acknowledged;
  EXPECT_GT(done, 0U) << "seed " << seed << " did nothing";
  return report;
}

class SwarmTest : public testing::TestWithParam<std::uint64_t> {};

TEST_P(SwarmTest, EverySeedKeepsThePromises) {
  for (std::uint64_t seed = GetParam(); seed <= SeedsWanted(); seed += kShards) {
    const std::uint64_t first = CheckedRunOf(seed).trace_hash;
    EXPECT_EQ(RunSeed(seed, {}).trace_hash, first) << "seed " << seed << " left two traces";
  }
}

INSTANTIATE_TEST_SUITE_P(Shard, SwarmTest, testing::Range(std::uint64_t{1}, kShards + 1));

// A function that never said "safe" would pass the checker of verdicts.
TEST(VerdictsOfSeedsTest, RegionsAreCalledSafeAmidTheFaults) {
  std::size_t safe = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) safe += RunSeed(seed, {}).figures.safe_verdicts;
  EXPECT_GE(safe, 10U);
}

class ListedSeedsTest : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ListedSeedsTest, KeepThePromisesNow) {
  std::ifstream file(MERIDIAN_SOURCE_DIR "/scripts/seeds.txt");
  ASSERT_TRUE(file) << "scripts/seeds.txt is not there";
  std::size_t seeds = 0;
  for (std::string line; std::getline(file, line);) {
    std::istringstream text(line.substr(0, line.find('#')));
    std::uint64_t seed = 0;
    if (!(text >> seed)) continue;
    if (seeds++ % kShards != GetParam()) continue;
    RunOptions options;
    options.homes = false;
    for (std::string flag; text >> flag;) {
      ASSERT_TRUE(flag == "--cold" || flag == "--homes" || flag == "--redis" ||
                  flag == "--failovers" || flag == "--crowds" || flag == "--nearest" ||
                  flag == "--returns" || flag == "--moves")
          << line;
      if (flag == "--failovers") options = {.failovers = true};
      if (flag == "--nearest") options = {.nearest = true};
      if (flag == "--returns") options = {.returns = true};
      if (flag == "--moves") options = {.moves = true};
      if (flag == "--crowds") options.crowds = true;
      if (flag == "--cold") options.cold = true;
      if (flag == "--homes") options.homes = true;
      if (flag == "--redis") options.redis = true;
    }
    EXPECT_TRUE(CheckedRunOf(seed, options).violations.empty());
  }
  EXPECT_GE(seeds, kShards);
}

INSTANTIATE_TEST_SUITE_P(Shard, ListedSeedsTest, testing::Range(std::uint64_t{0}, kShards));

// 56: a proposer whose rows another had brought waited for a batch that it never wrote.
// 1486: cells of a clock that is ahead asked for a line again and again.
TEST(SeedsThatFailedTest, AlsoThoseThatNeedConditionalWrites) {
  RunOptions options;
  options.ordered = true;
  options.homes = false;
  for (const std::uint64_t seed : {56U, 1486U})
    EXPECT_TRUE(RunSeed(seed, options).violations.empty()) << seed;
}

// 104200: the checker judged a node by an old view while all that knew the new one were down.
TEST(WideRingSeedsTest, KeepThePromises) {
  RunOptions options;
  options.redis = true;
  options.wide = true;
  options.homes = false;
  for (const std::uint64_t seed : {1U, 2U, 3U, 4U, 104200U})
    EXPECT_EQ(RunSeed(seed, options).violations, std::vector<std::string>{}) << seed;
}

}  // namespace
}  // namespace meridian::sim
