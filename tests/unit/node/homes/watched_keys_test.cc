#include "node/homes/watched_keys.h"

#include <gtest/gtest.h>

namespace meridian::node {
namespace {

constexpr WatchedKeys::Key kWatchedLock{{2}, "lock"};

TEST(WatchedKeysTest, ALaterWatchDoesNotHideACreationFromAnEarlierOne) {
  WatchedKeys watched([] { return 0; });
  watched.Add(kWatchedLock, 70);
  watched.Add(kWatchedLock, 75);
  watched.Remove({{3}, "lock"});
  EXPECT_TRUE(watched.IsAbsentSince(kWatchedLock, 70));
  watched.Remove(kWatchedLock);
  watched.Add(kWatchedLock, 80);
  EXPECT_FALSE(watched.IsAbsentSince(kWatchedLock, 75));
  EXPECT_TRUE(watched.IsAbsentSince(kWatchedLock, 80));
}

TEST(WatchedKeysTest, NothingIsKnownAfterATakeover) {
  std::uint64_t takeovers = 1;
  WatchedKeys watched([&] { return takeovers; });
  watched.Add(kWatchedLock, 70);
  ++takeovers;
  EXPECT_FALSE(watched.IsAbsentSince(kWatchedLock, 70));
}

TEST(WatchedKeysTest, OnlyTheLatestAreKept) {
  WatchedKeys watched([] { return 0; });
  watched.Add(kWatchedLock, 70);
  for (std::size_t i = 1; i <= 2 * WatchedKeys::kKeysKept; ++i) {
    watched.Add({{2}, std::to_string(i)}, 70);
    ASSERT_EQ(watched.IsAbsentSince(kWatchedLock, 70), i < 2 * WatchedKeys::kKeysKept) << i;
  }
}

}  // namespace
}  // namespace meridian::node
