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

}  // namespace
}  // namespace meridian::cli
