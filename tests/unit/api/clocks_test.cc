#include "api/clocks.h"

#include <gmock/gmock.h>

#include "support/three_regions.h"

namespace meridian::api {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// Two clocks for each region, read exactly.
std::vector<ClockReading> ClocksAheadBy(const std::vector<Duration>& leads) {
  std::vector<ClockReading> readings;
  for (const Duration lead : leads) {
    const RegionId region{static_cast<std::uint16_t>(1 + readings.size() / 2)};
    readings.push_back({"p" + std::to_string(readings.size()), region, {lead, lead}});
  }
  return readings;
}

std::vector<std::string> ClockFindings(const std::vector<ClockReading>& readings) {
  return ClockComparison(readings).Findings(ThreeRegions());
}

TEST(ClockComparisonTest, ASlowAnswerIsNoSkew) {
  std::vector<ClockReading> readings = ClocksAheadBy({0s, 0s, 0s, 0s});
  for (const Duration read_after : {0s, 60s}) {
    const std::uint64_t shown = EpochMilliseconds(At(read_after).wall);
    const ClockOffset offset = OffsetOfClock(shown, At(0s).wall, At(60s).wall);
    EXPECT_EQ(offset.Proven(), 0s);
    readings.push_back({"slow" + std::to_string(shown), kAp, offset});
  }
  EXPECT_THAT(ClockFindings(readings), testing::IsEmpty());
}

TEST(ClockComparisonTest, TheLimitItselfIsAllowed) {
  EXPECT_THAT(ClockFindings(ClocksAheadBy({0s, 0s, 0s, 2s})), testing::IsEmpty());
  EXPECT_THAT(
      ClockFindings(ClocksAheadBy({0s, 0s, 0s, -2100ms})),
      testing::ElementsAre("The clock of p3 in eu-west is at least 2.1 s behind the others."));
}

TEST(ClockComparisonTest, TheMajorityIsRightWhateverTheObserverShows) {
  EXPECT_THAT(
      ClockFindings(ClocksAheadBy({-1h, -1h, -1h, -1h, 0s, 0s})),
      testing::ElementsAre("The clocks of ap-south are at least 3600.0 s ahead of the others."));
}

TEST(ClockComparisonTest, ALargeRegionDoesNotOutvoteTwoSmallOnes) {
  std::vector<ClockReading> readings = ClocksAheadBy({0s, 0s, 0s, 0s});
  for (int i = 0; i < 9; ++i) readings.push_back({"large" + std::to_string(i), kAp, {1h, 1h}});
  EXPECT_TRUE(ClockComparison(readings).IsWorse(kAp, kUs));
}

TEST(ClockComparisonTest, TheObserverBreaksATieAndSaysSo) {
  EXPECT_THAT(ClockFindings(ClocksAheadBy({1h, 1h, 0s, 0s})),
              testing::ElementsAre(testing::HasSubstr("of us-east are at least 3600.0 s ahead"),
                                   testing::HasSubstr("No majority")));
}

TEST(ClockComparisonTest, TheNarrowestReadingOfAProcessCounts) {
  std::vector<ClockReading> readings = ClocksAheadBy({0s, 0s, 0s, 9s});
  readings.push_back({"p3", kEu, {-1min, 1min}});
  EXPECT_EQ(ClockComparison(readings).size(), 4U);
  EXPECT_EQ(ClockComparison(readings).SpreadAtMost(), 9s);
}

TEST(ClockComparisonTest, SomeRegionIsAlwaysWorseThanNoOther) {
  for (int code = 0; code < 729; ++code) {
    std::vector<Duration> leads;
    for (int rest = code; leads.size() < 6; rest /= 3) leads.emplace_back(1h * (rest % 3));
    const ClockComparison clocks(ClocksAheadBy(leads));
    const auto is_out = [&](RegionId one) {
      return clocks.IsWorse(one, kUs) || clocks.IsWorse(one, kEu) || clocks.IsWorse(one, kAp);
    };
    EXPECT_FALSE(is_out(kUs) && is_out(kEu) && is_out(kAp)) << code;
  }
}

}  // namespace
}  // namespace meridian::api
