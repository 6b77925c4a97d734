#include "cli/admin/disk_growth.h"

#include <gtest/gtest.h>

namespace meridian::cli {
namespace {

using nlohmann::json;

json StatusOf(std::uint64_t held_ms, const char* by, std::uint64_t log_rows) {
  return {{"stable_cut",
           {{"held_up_ms", held_ms},
            {"held_up_by", by},
            {"held_log_rows", log_rows},
            {"held_bytes", log_rows * 50},
            {"budget_bytes", 2'000'000'000}}}};
}

TEST(DiskGrowthTest, WhoIsWaitedForLongestIsNamedWithWhatThatCostsADisk) {
  EXPECT_EQ(DiskGrowthText({{"a", StatusOf(1000, "b", 1'204'311)},
                            {"b", StatusOf(840'000, "eu-west", 7)},
                            {"gw", json::object()}}),
            "\ngarbage collection has been blocked for 14 min by eu-west: 1,204,311 log rows, 60.2 "
            "MB of a "
            "budget of 2.0 GB\n");
}

TEST(DiskGrowthTest, AShortWaitIsNamedOnceNodesWarnOfIt) {
  EXPECT_EQ(DiskGrowthText({{"a", StatusOf(12'000, "b", 20'000'000)}}),
            "\ngarbage collection has been blocked for 12 s by b: 20,000,000 log rows, 1.0 GB of a "
            "budget of "
            "2.0 GB\n");
}

TEST(DiskGrowthTest, NodesThatAreLeftOutAreNamedOnce) {
  const json status = {{"stable_cut", {{"left_out", "c"}}}};
  EXPECT_EQ(DiskGrowthText({{"a", status}, {"b", status}, {"gw", json::object()}}),
            "\ndown, and left out of garbage collection: c\n");
}

TEST(DiskGrowthTest, ARestartIsNotWorthTelling) {
  EXPECT_EQ(DiskGrowthText({{"a", StatusOf(100'000, "b", 9)}}), "");
  EXPECT_EQ(DiskGrowthText({}), "");
}

}  // namespace
}  // namespace meridian::cli
