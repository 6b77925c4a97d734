#include "wan/shipping/byte_rate.h"

#include <gtest/gtest.h>

namespace meridian::wan {
namespace {

TEST(ByteRateTest, IsThatOfTheLastTenSeconds) {
  ByteRate rate;
  EXPECT_EQ(rate.PerSecond(), 0U);
  std::uint64_t total = 0;
  for (int second = 0; second <= 30; ++second) {
    rate.Sample(Instant(std::chrono::seconds(second)), total);
    total += second < 15 ? 1'000'000 : 2000;
  }
  EXPECT_EQ(rate.PerSecond(), 2000U);
}

}  // namespace
}  // namespace meridian::wan
