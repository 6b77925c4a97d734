#include "io/wan/byte_cap.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kBits = 20'000'000;  // 2.5 MB/s
constexpr std::size_t kMuch = std::size_t{1} << 30;

class ByteCapTest : public testing::Test {
 protected:
  // What leaves until then, of a sender that always has more and is late each time.
  std::size_t SendUntil(ByteCap::Clock::time_point end, std::chrono::microseconds late) {
    std::size_t sent = 0;
    while (now_ < end) {
      if (const std::size_t size = cap_.Take(now_, kMuch)) {
        sent += size;
      } else {
        now_ = std::max(now_ + 1us, cap_.ReadyAt()) + late;
      }
    }
    return sent;
  }
  ByteCap cap_{kBits};
  ByteCap::Clock::time_point now_{1h};
};

TEST_F(ByteCapTest, HoldsWithinFivePercentInEverySecond) {
  cap_.Take(now_, kMuch);
  for (int second = 1; second <= 10; ++second) {
    const auto sent = static_cast<double>(SendUntil(now_ + 1s, 3ms));
    EXPECT_GT(sent, 0.95 * kBits / 8) << second;
    EXPECT_LT(sent, 1.05 * kBits / 8) << second;
  }
}

TEST_F(ByteCapTest, AfterALongSilenceTheBurstIsSmall) {
  now_ += 1h;
  const std::size_t burst = cap_.Take(now_, kMuch);
  EXPECT_EQ(burst, kBits / 8 / 20);
  EXPECT_EQ(cap_.Take(now_, kMuch), 0U);
  EXPECT_GT(cap_.ReadyAt(), now_);
}

TEST_F(ByteCapTest, GatewaysOfARegionShareIt) {
  cap_.SetShares(2);
  EXPECT_EQ(cap_.bits_per_second(), kBits);
  EXPECT_EQ(cap_.BytesIn(100ms), kBits / 8 / 20);
  cap_.Take(now_, kMuch);
  EXPECT_NEAR(static_cast<double>(SendUntil(now_ + 10s, 0us)), 10.0 * kBits / 16, kBits / 160.0);
}

TEST_F(ByteCapTest, LittleThingsLeaveWithLittleWait) {
  cap_.Take(now_, kMuch);
  EXPECT_EQ(cap_.Take(now_, 100), 0U);
  EXPECT_LT(cap_.ReadyAt() - now_, 1ms);
  EXPECT_EQ(cap_.Take(cap_.ReadyAt(), 100), 100U);
}

TEST(NoByteCapTest, WithoutACapEverythingMayLeave) {
  ByteCap none(0);
  EXPECT_FALSE(none.is_set());
  EXPECT_EQ(none.Take({}, kMuch), kMuch);
}

TEST_F(ByteCapTest, ANewCapHoldsAtOnceAndIsStillShared) {
  cap_.SetShares(2);
  SendUntil(now_ + 1s, 0us);
  cap_.Set(kBits / 10);
  EXPECT_NEAR(static_cast<double>(SendUntil(now_ + 1s, 0us)), 125'000, 6'250);
  cap_.Set(0);
  EXPECT_EQ(cap_.Take(now_, kMuch), kMuch);
}

}  // namespace
}  // namespace meridian::io
