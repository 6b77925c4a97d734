#include "local/collection/cut_budget.h"

#include <gtest/gtest.h>

namespace meridian::local {
namespace {

TEST(CutBudgetTest, IsATenthOfTheDiskUnlessTheTopologySaysOtherwise) {
  const DiskSpace disk{1, 50'000};
  EXPECT_EQ(BudgetOf({}, disk), 5'000U);
  EXPECT_EQ(BudgetOf({.held_bytes = 7}, disk), 7U);
  EXPECT_EQ(BudgetOf({.held_percent = 0}, disk), 0U);
}

TEST(CutBudgetTest, AMinorityCallsNobodyAway) {
  topology::Topology three;
  three.regions = {{{1}, "a"}, {{2}, "b"}, {{3}, "c"}};
  EXPECT_EQ(NextAway(three, {}), nullptr);
  EXPECT_EQ(NextAway(three, {RegionId{2}}), &three.regions[1]);
  EXPECT_EQ(NextAway(three, {RegionId{2}, RegionId{3}}), nullptr);
  three.regions[1].away = true;
  EXPECT_EQ(NextAway(three, {RegionId{3}}), &three.regions[2]);
}

}  // namespace
}  // namespace meridian::local
