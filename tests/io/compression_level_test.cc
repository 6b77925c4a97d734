#include "io/wan/compression_level.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace meridian::io
