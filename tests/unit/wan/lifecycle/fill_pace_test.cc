#include "wan/lifecycle/fill_pace.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

using std::chrono::milliseconds;

void Beats(FillPace& pace, int beats, Duration p99, bool is_filling = true) {
  for (int i = 0; i < beats; ++i) pace.OnBeat(p99, is_filling);
}

TEST(FillPaceTest, RisesAsLongAsClientsFeelNothing) {
  FillPace pace;
  Beats(pace, 10, milliseconds(5), false);
  EXPECT_EQ(pace.bytes_per_second(), FillPace::kFirst);
  Beats(pace, 1, milliseconds(8));
  EXPECT_GT(pace.bytes_per_second(), FillPace::kFirst);
  Beats(pace, 100, milliseconds(8));
  EXPECT_EQ(pace.bytes_per_second(), FillPace::kMost);
}

TEST(FillPaceTest, FallsWhenClientsWaitForMoreThanTwiceAsLong) {
  FillPace pace;
  Beats(pace, 10, milliseconds(5), false);
  Beats(pace, 1, milliseconds(20));
  EXPECT_EQ(pace.bytes_per_second(), FillPace::kFirst / 2);
  Beats(pace, 4, milliseconds(20));
  EXPECT_EQ(pace.bytes_per_second(), FillPace::kLeast) << "never less";
}

TEST(FillPaceTest, WhatItCannotHelpCountsAsUsual) {
  FillPace pace;
  Beats(pace, 10, milliseconds(5), false);
  Beats(pace, 4, milliseconds(50));
  ASSERT_EQ(pace.bytes_per_second(), FillPace::kLeast);
  Beats(pace, 3, milliseconds(50));
  EXPECT_GT(pace.bytes_per_second(), FillPace::kLeast);
}

TEST(FillPaceTest, WithoutClientsNothingHoldsItBack) {
  FillPace pace;
  Beats(pace, 20, {});
  EXPECT_EQ(pace.bytes_per_second(), FillPace::kMost);
}

}  // namespace
}  // namespace meridian::wan
