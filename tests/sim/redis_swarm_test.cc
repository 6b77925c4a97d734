// A checker that judged nothing would pass every seed. This test shows that the Redis one does not.

#include <gtest/gtest.h>

#include <cstdint>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

TEST(RedisSwarmTest, MostOperationsAreJudgedAndSearchesRarelyGiveUp) {
  RunOptions options;
  options.redis = true;
  options.homes = false;
  RedisCoverage all;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const RunReport report = RunSeed(seed, options);
    EXPECT_TRUE(report.violations.empty()) << "seed " << seed << ": " << report.violations.front();
    all.strict_refusals += report.figures.redis.strict_refusals;
    all.sent += report.figures.redis.sent;
    all.judged += report.figures.redis.judged;
    all.expiries += report.figures.redis.expiries;
    all.histories += report.figures.redis.histories;
    all.undecided += report.figures.redis.undecided;
  }
  EXPECT_GT(all.judged, 1000U);
  EXPECT_GT(all.judged, all.sent / 2);
  EXPECT_GT(all.strict_refusals, 20U);
  EXPECT_GT(all.expiries, 100U);
  EXPECT_LE(all.undecided, all.histories / 50);
}

}  // namespace
}  // namespace meridian::sim
