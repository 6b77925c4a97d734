#include "redis/sentinel/sentinel_choice.h"

#include <gtest/gtest.h>

namespace meridian::redis {
namespace {

TEST(SentinelChoiceTest, AGraverHandicapOutweighsAllLesserOnes) {
  EXPECT_LT((Handicap{.is_isolated = true}), (Handicap{.lacks_home = true}));
  EXPECT_LT((Handicap{false, false, true, true}), (Handicap{.is_uninvited = true}));
  EXPECT_LT((Handicap{false, true, true, true}), (Handicap{.is_unable = true}));
}

TEST(SentinelChoiceTest, AConditionCountsOnceItHasHeldWithoutABreak) {
  Instant since = kNever;
  const auto has_held = [&](bool holds, int second) {
    return HasHeld(holds, Instant{} + std::chrono::seconds(second), since);
  };
  EXPECT_FALSE(has_held(true, 0));
  EXPECT_FALSE(has_held(false, 2));
  EXPECT_FALSE(has_held(true, 3));
  EXPECT_FALSE(has_held(true, 5));
  EXPECT_TRUE(has_held(true, 6));
}

}  // namespace
}  // namespace meridian::redis
