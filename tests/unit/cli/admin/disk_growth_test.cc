#include "cli/admin/disk_growth.h"

#include <gtest/gtest.h>

namespace meridian::cli {
namespace {

using nlohmann::json;

json StatusOf(std::uint64_t held_ms, const char* by, std::uint64_t log_rows) {
  return {{"stable_cut", {{"held_up_ms", held_ms}, {"held_up_by", by}}},
          {"log", {{"waiting", log_rows}}},
          {"deleted", {{"waiting", 20}}}};
}

TEST(DiskGrowthTest, WhoIsWaitedForLongestIsNamedWithWhatThatCostsADisk) {
  EXPECT_EQ(DiskGrowthText({{"a", StatusOf(1000, "b", 1'204'311)},
                            {"b", StatusOf(840'000, "eu-west", 7)},
                            {"gw", json::object()}}),
            "\ndisks keep what was overwritten or deleted: for 14 min, because of eu-west: "
            "1,204,311 log rows and 20 deletes\n");
}

TEST(DiskGrowthTest, ARestartIsNotWorthTelling) {
  EXPECT_EQ(DiskGrowthText({{"a", StatusOf(100'000, "b", 9)}}), "");
  EXPECT_EQ(DiskGrowthText({}), "");
}

}  // namespace
}  // namespace meridian::cli
