#include "base/recent_times.h"

#include <gtest/gtest.h>

namespace meridian {
namespace {

using std::chrono::milliseconds;

Instant Second(int count) {
  return Instant(std::chrono::seconds(100 + count));
}

TEST(RecentTimesTest, WithoutAnyItIsZero) {
  EXPECT_EQ(RecentTimes().Percentile(Second(0), 99), Duration{});
}

TEST(RecentTimesTest, OldOnesAreForgottenAfterTenSeconds) {
  RecentTimes times;
  times.Add(Second(0), milliseconds(100));
  for (int i = 0; i < 50; ++i) times.Add(Second(6), milliseconds(1));
  EXPECT_GE(times.Percentile(Second(6), 99), milliseconds(100));
  EXPECT_LT(times.Percentile(Second(12), 99), milliseconds(2));
  EXPECT_EQ(times.Percentile(Second(60), 99), Duration{});
}

}  // namespace
}  // namespace meridian
