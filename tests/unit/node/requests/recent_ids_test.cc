#include "node/requests/recent_ids.h"

#include <gtest/gtest.h>

namespace meridian::node {
namespace {

TEST(RecentIdsTest, EachIdOfASenderIsNewOnceInAnyOrder) {
  RecentIds ids;
  const ProcessId sender = NodeProcess({1}, {1});
  for (const bool is_new : {true, false}) {
    for (const std::uint64_t id : {7U, 9U, 3U, 8U}) {
      EXPECT_NE(ids.WasMet(sender, id), is_new) << id;
      EXPECT_EQ(ids.Insert(sender, id), is_new) << id;
    }
  }
  EXPECT_FALSE(ids.WasMet(NodeProcess({1}, {2}), 7));
}

TEST(RecentIdsTest, WhatIsTooOldToTellCountsAsMet) {
  RecentIds ids;
  const ProcessId sender = NodeProcess({1}, {1});
  for (std::uint64_t id = 2; id <= 20'000; id += 2) ASSERT_TRUE(ids.Insert(sender, id));
  for (std::uint64_t id = 2; id <= 20'000; id += 2) ASSERT_TRUE(ids.WasMet(sender, id));
  EXPECT_FALSE(ids.Insert(sender, 3));
  EXPECT_TRUE(ids.Insert(sender, 10'001));
}

}  // namespace
}  // namespace meridian::node
