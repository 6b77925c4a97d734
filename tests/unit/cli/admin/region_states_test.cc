#include "cli/admin/region_states.h"

#include <gmock/gmock.h>

namespace meridian::cli {
namespace {

TEST(RegionLookTest, CountsAreLowerBoundsWhileARegionHasNotAnswered) {
  nlohmann::json told{{"state", "leaving"}, {"mutations", 10U}, {"missing", 0U}};
  told["waits_for"] = nlohmann::json::array({"eu-west"});
  EXPECT_THAT(
      RegionLook(topology::RegionState::kLeaving, told).Cells("r"),
      testing::ElementsAre("r", testing::_, "at least 10", "at least 0", "-", "-", "-", "eu-west"));
  told.erase("waits_for");
  EXPECT_THAT(RegionLook(topology::RegionState::kLeaving, told).Cells("r"),
              testing::ElementsAre("r", "left", "10", "0", "100 %", "-", "-", "-"));
}

TEST(RegionLookTest, AJoinAndAReturnShowBytesRateAndTimeLeft) {
  for (const char* const state : {"joining", "returning"}) {
    const RegionLook look(topology::RegionState::kServing, {{"state", state},
                                                            {"bytes", 30'000'000U},
                                                            {"bytes_stored", 1U},
                                                            {"bytes_per_second", 2'000'000U},
                                                            {"bytes_left", 8'000'000U},
                                                            {"left_ms", 4000}});
    EXPECT_THAT(look.Cells("r"), testing::IsSupersetOf({"30.0 MB, 2.0 MB/s", "8.0 MB, 4 s"}));
    EXPECT_EQ(look.FillText(), "received 30.0 MB, 2.0 MB/s; 8.0 MB, 4 s left");
  }
}

TEST(RegionLookTest, AJoiningRegionNamesItsSource) {
  const RegionLook look({}, {{"state", "joining"}, {"source", "eu-west"}});
  EXPECT_EQ(look.Remarks("ap-south"), "ap-south is filled from eu-west\n");
}

}  // namespace
}  // namespace meridian::cli
