#include <gmock/gmock.h>

#include <iostream>

#include "sim/simulation.h"

namespace meridian::sim {
namespace {

TEST(OutageSwarmTest, SeedsKeepThePromises) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const RunReport report = RunSeed(seed, {.outages = true});
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "--outages --seed " << seed;
    EXPECT_GT(report.figures.acknowledged, 100U) << seed;
  }
}

TEST(OutageSwarmTest, SeedsOfLinksKeepThePromises) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const RunReport report = RunSeed(seed, {.links = true});
    EXPECT_THAT(report.violations, testing::IsEmpty()) << "--links --seed " << seed;
    EXPECT_GT(report.figures.acknowledged, 100U) << seed;
  }
}

TEST(OutageSwarmTest, APlainWriteWithOneTryAvoidsAPrimaryThatCannotBeReached) {
  for (const std::uint64_t seed : {27'080'139U, 27'080'798U, 27'091'036U})
    EXPECT_THAT(RunSeed(seed, {.links = true}).violations, testing::IsEmpty()) << seed;
}

TEST(OutageSwarmTest, AReadThatIsUnderWayWhenItsDiskRunsOutIsAnswered) {
  EXPECT_THAT(RunSeed(2063, {.outages = true}).violations, testing::IsEmpty());
}

TEST(OutageSwarmTest, DecidedRowsAreWrittenOnceAMajorityOfDisksAnswersAgain) {
  for (const std::uint64_t seed : {10'611U, 11'149U})
    EXPECT_THAT(RunSeed(seed, {.outages = true}).violations, testing::IsEmpty()) << seed;
}

TEST(OutageSwarmTest, ASeedLeavesOneTrace) {
  EXPECT_EQ(RunSeed(1, {.outages = true}).trace_hash, RunSeed(1, {.outages = true}).trace_hash);
}

// The search begins with the seed that has found the bug last.
bool IsFoundInOutages(Plant plant, const std::string& beginning, std::uint64_t first_seed = 1,
                      bool of_links = false) {
  for (std::uint64_t seed = first_seed; seed < first_seed + 60; ++seed) {
    std::cout << "seed " << seed << '\n';
    for (const std::string& violation :
         RunSeed(seed, {.plant = plant, .links = of_links}).violations) {
      if (violation.starts_with(beginning)) return true;
    }
  }
  return false;
}

TEST(PlantedBugsInOutagesTest, HealthThatPeersAreNotToldIsFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kHideHealth, "readiness: ", 19));
}

TEST(PlantedBugsInOutagesTest, AStatusThatSaysNothingIsFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kHideProblems, "untold: "));
}

TEST(PlantedBugsInOutagesTest, ANodeThatMissesItsOneWayFaultIsFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kTrustHearing, "untold: "));
}

TEST(PlantedBugsInOutagesTest, GatewaysThatMissAOneWayCutAreFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kTrustLinks, "readiness: "));
  EXPECT_TRUE(IsFoundInOutages(Plant::kTrustLinks, "stopped: ", 19));
}

TEST(PlantedBugsInOutagesTest, WritesThatFailUntoldAtALevelAreFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kHideProblems, "untold: `each_quorum`", 1, true));
}

TEST(PlantedBugsInOutagesTest, ABrokenLinkThatIsNotToldIsFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kHideProblems, "untold: `all`", 1, true));
}

TEST(PlantedBugsInOutagesTest, RequestsThatGiveUpOnASlowLossyLinkAreFound) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    const RunReport report = RunSeed(seed, {.plant = Plant::kExpectFastLinks});
    if (report.drawn.find("lossy links") == std::string::npos) continue;
    EXPECT_THAT(report.violations, testing::Contains(testing::StartsWith("stopped: ")));
    return;
  }
  FAIL() << "No seed has drawn lossy links.";
}

TEST(PlantedBugsInOutagesTest, TimestampsThatStayAheadAreFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kKeepFuture, "clock: ", 14));
}

TEST(PlantedBugsInOutagesTest, AHomeThatStaysOnALowDiskIsFound) {
  EXPECT_TRUE(IsFoundInOutages(Plant::kUnfitStandbys, "stopped: the home's writes", 11));
}

}  // namespace
}  // namespace meridian::sim
