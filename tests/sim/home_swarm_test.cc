// Checkers that judged nothing would pass every seed. This test shows that those of homes do not.

#include <gtest/gtest.h>

#include <cstdint>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

TEST(HomeSwarmTest, EachCheckerHasSomethingToJudgeAndSearchesRarelyGiveUp) {
  RunOptions options;
  options.homes = true;
  std::vector<HomeCoverage> runs;
  for (const std::uint64_t seed : {3000022U, 3000031U, 3000062U, 3000100U}) {
    const RunReport report = RunSeed(seed, options);
    EXPECT_EQ(report.violations, std::vector<std::string>{}) << "seed " << seed << " --homes";
    runs.push_back(report.figures.home);
  }
  const auto sum = [&](std::size_t HomeCoverage::*figure) {
    std::size_t all = 0;
    for (const HomeCoverage& run : runs) all += run.*figure;
    return all;
  };
  EXPECT_GT(sum(&HomeCoverage::judged), 1000U);
  EXPECT_GT(sum(&HomeCoverage::judged), sum(&HomeCoverage::sent) / 2);
  EXPECT_LE(sum(&HomeCoverage::undecided), sum(&HomeCoverage::histories) / 25);
  EXPECT_GT(sum(&HomeCoverage::unknown), 50U);
  EXPECT_GT(sum(&HomeCoverage::delivered), 100U);
  EXPECT_GT(sum(&HomeCoverage::stream_entries), 10U);
  EXPECT_GT(sum(&HomeCoverage::pages), 20U);
  EXPECT_GT(sum(&HomeCoverage::publications), 300U);
  EXPECT_GT(sum(&HomeCoverage::gaps), 10U);
}

}  // namespace
}  // namespace meridian::sim
