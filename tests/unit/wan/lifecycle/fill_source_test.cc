#include "wan/lifecycle/fill_source.h"

#include <gtest/gtest.h>

#include "support/three_regions.h"

namespace meridian::wan {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

const std::vector<FillSource::Candidate> kBoth{{kUs, 80ms}, {kEu, 20ms}};

TEST(FillSourceTest, TheNearestRegionFillsAsLongAsAnythingComes) {
  FillSource source;
  for (int second = 0; second < 60; ++second) {
    source.Choose(At(std::chrono::seconds(second)), kBoth,
                  static_cast<std::uint64_t>(1000 - second));
    EXPECT_EQ(source.current(), kEu);
  }
}

TEST(FillSourceTest, WhoFallsSilentIsFollowedByTheNext) {
  FillSource source;
  source.Choose(At(0s), kBoth, 1000);
  source.Choose(At(1s), {{kUs, 80ms}}, 900);
  EXPECT_EQ(source.current(), kUs);
  source.Choose(At(2s), kBoth, 800);
  EXPECT_EQ(source.current(), kUs) << "it goes on where it was";
}

TEST(FillSourceTest, WhatNoRegionAloneCanGiveComesFromAll) {
  FillSource source;
  std::vector<std::optional<RegionId>> chosen;
  for (int second = 0; second < 12; ++second) {
    source.Choose(At(std::chrono::seconds(second)), kBoth, 7);
    if (chosen.empty() || chosen.back() != source.current()) chosen.push_back(source.current());
  }
  EXPECT_EQ(chosen, (std::vector<std::optional<RegionId>>{kEu, kUs, std::nullopt}));
  source.Reset();
  source.Choose(At(20s), kBoth, 7);
  EXPECT_EQ(source.current(), kEu);
}

TEST(FillSourceTest, ANamedSourceTakesOverWhenItIsHeardAndGivesWayIfItBringsNothing) {
  const std::vector<FillSource::Candidate> named{{kUs, 80ms, true}, {kEu, 20ms}};
  FillSource source;
  source.Choose(At(0s), {{kEu, 20ms}}, 1000);
  source.Choose(At(1s), named, 900);
  source.Choose(At(30s), named, 900);
  EXPECT_EQ(source.current(), kUs);
  source.Choose(At(66s), named, 900);
  source.Choose(At(67s), named, 800);
  EXPECT_EQ(source.current(), kEu);
}

}  // namespace
}  // namespace meridian::wan
