#include "io/wan/send_rate.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

using std::chrono::milliseconds;

// Sends for two seconds at that rate, and returns what the next second is then expected to carry.
double ExpectedAfterSending(SendRate& rate, SendRate::Clock::time_point& now,
                            std::size_t bytes_per_second) {
  for (int i = 0; i < 200; ++i) rate.OnSent(now += milliseconds(10), bytes_per_second / 100);
  return static_cast<double>(rate.BytesIn(now, milliseconds(1000)));
}

TEST(SendRateTest, FollowsTheLinkUpAndDown) {
  SendRate rate;
  SendRate::Clock::time_point now;
  EXPECT_EQ(rate.BytesIn(now, milliseconds(1000)), 0U);
  EXPECT_NEAR(ExpectedAfterSending(rate, now, 1'000'000), 1'000'000, 30'000);
  EXPECT_NEAR(ExpectedAfterSending(rate, now, 140'000), 140'000, 20'000);
}

TEST(SendRateTest, AnIdleLinkForgetsItsRate) {
  SendRate rate;
  SendRate::Clock::time_point now;
  ExpectedAfterSending(rate, now, 100'000'000);
  EXPECT_LT(rate.BytesIn(now + milliseconds(5000), milliseconds(1000)), 10'000U);
}

}  // namespace
}  // namespace meridian::io
