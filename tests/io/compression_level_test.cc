#include "io/wan/compression_level.h"

#include <gtest/gtest.h>

#include "io/compression/zstd_stream.h"

namespace meridian::io {
namespace {

using namespace std::chrono_literals;

class CompressionLevelTest : public testing::Test {
 protected:
  CompressionLevelTest() { level_.Judge(now_, worked_); }

  // So many seconds of frames that take `link` of the time, and a thread that works `thread` of it.
  int After(int seconds, double link, double thread) {
    for (int i = 0; i < seconds * 10; ++i) {
      level_.OnBegin(now_);
      level_.OnEnd(now_ + std::chrono::duration_cast<std::chrono::nanoseconds>(100ms * link));
      now_ += 100ms;
      worked_ += std::chrono::duration_cast<std::chrono::nanoseconds>(100ms * thread);
      level_.Judge(now_, worked_);
    }
    return level_.level();
  }
  // Sends frames of a quarter of a sample, which shrink to `percent`. Returns how many got effort.
  int Compressed(int frames, std::size_t percent) {
    static constexpr std::size_t kFrame = CompressionLevel::kSampleBytes / 4;
    int compressed = 0;
    for (int i = 0; i < frames; ++i) {
      level_.Judge(now_, worked_);
      const bool is_spared = level_.Setting() == kCheapestCompression;
      compressed += is_spared ? 0 : 1;
      level_.OnCompressed(now_, kFrame, is_spared ? kFrame : kFrame * percent / 100);
    }
    return compressed;
  }
  CompressionLevel level_{3};
  CompressionLevel::Clock::time_point now_{1h};
  std::chrono::nanoseconds worked_{7s};
};

TEST_F(CompressionLevelTest, RisesWhileTheLinkIsWaitedForAndTheThreadHasTime) {
  EXPECT_EQ(After(4, 1, 0.1), 3);
  EXPECT_EQ(After(2, 1, 0.1), 6);
  EXPECT_EQ(After(5, 1, 0.2), 9);
  EXPECT_EQ(After(60, 1, 0.4), 9);
}

TEST_F(CompressionLevelTest, StaysWhereTheNextStepWouldTakeAllTime) {
  EXPECT_EQ(After(6, 1, 0.1), 6);
  EXPECT_EQ(After(60, 1, 0.6), 6);
}

TEST_F(CompressionLevelTest, FallsWhenTheThreadIsBusy) {
  EXPECT_EQ(After(6, 1, 0.95), 1);
  EXPECT_EQ(After(60, 1, 0.95), 1);
  EXPECT_EQ(After(6, 1, 0.3), 3);
}

TEST_F(CompressionLevelTest, ReturnsWhenTheLinkIsOftenIdle) {
  EXPECT_EQ(After(11, 1, 0.1), 9);
  EXPECT_EQ(After(6, 0.2, 0.1), 3);
}

TEST_F(CompressionLevelTest, WhatHardlyShrinksIsOnlySampled) {
  EXPECT_EQ(Compressed(1000, 90), 1000);
  EXPECT_EQ(Compressed(1320, 97), 40);
}

TEST_F(CompressionLevelTest, ARestEndsByBytesOrByTime) {
  Compressed(4, 100);
  EXPECT_EQ(level_.level(), 3);
  EXPECT_EQ(Compressed(200, 30), 200 - 128);
  EXPECT_EQ(Compressed(5, 100), 4);
  now_ += CompressionLevel::kRestTime;
  EXPECT_EQ(Compressed(200, 30), 200);
}

TEST_F(CompressionLevelTest, DoesNotRiseForWhatHardlyShrinks) {
  Compressed(4, 100);
  EXPECT_EQ(After(20, 1, 0.1), 3);
  Compressed(4, 30);
  EXPECT_EQ(After(5, 1, 0.1), 6);
}

}  // namespace
}  // namespace meridian::io
