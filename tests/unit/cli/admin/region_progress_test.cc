#include "cli/admin/region_progress.h"

#include <gtest/gtest.h>

namespace meridian::cli {
namespace {

using nlohmann::json;

json PageOf(std::uint64_t epoch, std::uint64_t partitions, std::uint64_t filled,
            std::uint64_t bytes) {
  json page = json::parse(R"({"stage": "staging", "awaited": ["n4", "n5"], "silent": ["n5"]})");
  page["epoch"] = epoch;
  page["view"] = epoch;
  page["moving"] = {{"partitions", partitions}, {"filled", filled}, {"bytes", bytes}};
  return page;
}

TEST(RegionProgressTest, WhatTheJoiningNodesTellIsTheProgress) {
  json fourth = PageOf(2, 48, 12, 3'000'000);
  fourth["moving"]["left_ms"] = 9000;
  json fifth = PageOf(2, 16, 0, 100'000);
  fifth["moving"]["left_ms"] = 4000;
  const json progress = RegionProgress({PageOf(2, 0, 0, 0), fourth, fifth, json()});
  EXPECT_EQ(ProgressLine("here", progress, 2),
            "here: epoch 2, view 2, staging, waiting for n4, n5 (silent); 12 of 64 partitions, "
            "3.1 MB, 9 s left");
}

TEST(RegionProgressTest, WhileNobodyHasBegunNothingIsSaidOfIt) {
  EXPECT_EQ(ProgressLine("here", RegionProgress({PageOf(2, 0, 0, 0)}), 2),
            "here: epoch 2, view 2, staging, waiting for n4, n5 (silent)");
}

TEST(RegionProgressTest, ANodeThatIsAnEpochBehindDoesNotCount) {
  const json behind = PageOf(1, 7, 7, 900);
  EXPECT_EQ(RegionProgress({behind, PageOf(2, 8, 1, 100)})["moving"]["partitions"], 8);
  EXPECT_EQ(ProgressLine("here", RegionProgress({behind}), 2),
            "here: epoch 1, view 1, staging, has not heard of epoch 2 yet");
}

TEST(RegionProgressTest, AChangeThatOnlyDeadNodesHaveNotConfirmedIsSaidToBeInForce) {
  json page = PageOf(2, 0, 0, 0);
  page["stage"] = "stable";
  EXPECT_TRUE(ProgressLine("here", page, 2).ends_with("stable, waiting for n4, n5 (silent)"));
  page["awaited"] = page["silent"];
  EXPECT_TRUE(ProgressLine("here", page, 2).ends_with("only their confirmation is missing"));
}

TEST(RegionProgressTest, WithoutPagesNobodyAnswers) {
  EXPECT_EQ(ProgressLine("here", RegionProgress({json(), json()}), 2), "here: no node answers");
}

}  // namespace
}  // namespace meridian::cli
