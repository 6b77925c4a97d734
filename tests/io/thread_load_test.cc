#include "io/history/thread_load.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

TEST(ThreadLoadTest, TellsTheShareOfTheLastTenSeconds) {
  using std::chrono::milliseconds;
  ThreadLoad load;
  Instant now{};
  Duration used = std::chrono::seconds(5);
  const auto run = [&](int samples, Duration in_each) {
    for (int i = 0; i < samples; ++i) load.Sample(now += std::chrono::seconds(2), used += in_each);
  };
  run(1, {});
  EXPECT_EQ(load.percent(), 0) << "the start does not count";
  run(20, milliseconds(1800));
  EXPECT_EQ(load.percent(), 90);
  run(3, {});
  EXPECT_EQ(load.percent(), 36);
  run(2, {});
  EXPECT_EQ(load.percent(), 0);
  EXPECT_EQ(load.used(), used);
}

}  // namespace
}  // namespace meridian::io
