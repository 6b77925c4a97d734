#include "io/history/history.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <thread>
#include <vector>

namespace meridian::io {
namespace {

class HistoryTest : public testing::Test {
 protected:
  static WallTime At(int second) { return WallTime(std::chrono::seconds(second)); }
  static Moment MomentAt(int second) { return {Instant(std::chrono::seconds(second)), At(second)}; }
  nlohmann::json IntervalsAt(int second, std::uint32_t last = History::kIntervals) const {
    return nlohmann::json::parse(history_.Json(At(second), last)).at("intervals");
  }

  History history_{MomentAt(5)};
};

TEST_F(HistoryTest, LeavesOutTheFirstIntervalTheCurrentOneAndPauses) {
  for (const int second : {7, 12, 31, 41}) history_.Tick(MomentAt(second));
  const auto intervals = IntervalsAt(42);
  ASSERT_EQ(intervals.size(), 2U);
  EXPECT_EQ(intervals[0]["start_ms"], 10'000);
  EXPECT_EQ(intervals[1]["start_ms"], 30'000);
}

TEST_F(HistoryTest, KeepsFifteenMinutes) {
  for (int second = 10; second <= 3000; ++second) {
    history_.AddRequest(At(second), Duration(100), false);
    history_.AddRequest(At(second), std::nullopt, true);
    history_.AddLag(At(second), "b", std::chrono::seconds(3000 - second));
  }
  EXPECT_EQ(IntervalsAt(3000, 2).size(), 2U);
  ASSERT_EQ(IntervalsAt(3000).size(), 90U);
  EXPECT_EQ(IntervalsAt(3000)[0], nlohmann::json::parse(R"({"start_ms": 2100000, "requests": 20,
      "errors": 10, "latency_us": {"104": 10}, "lag_ms": {"b": 900000}})"));
}

TEST_F(HistoryTest, RoundsLatenciesUpByAtMostAnEighth) {
  int second = 10;
  for (std::int64_t latency = 0; latency < 130'000'000; latency += latency / 50 + 1) {
    history_.AddRequest(At(second), Duration(latency), false);
    second += 10;
    const std::int64_t bound = std::stoll(IntervalsAt(second, 1)[0]["latency_us"].begin().key());
    ASSERT_GT(bound, latency);
    ASSERT_LE(bound, latency + latency / 8 + 1);
  }
}

TEST_F(HistoryTest, CountsNoIntervalTwiceAfterTheClockIsSetBack) {
  history_.AddRequest(At(35), Duration(1), false);
  history_.Tick({MomentAt(50).monotonic, At(25)});
  history_.AddRequest(At(35), Duration(1), false);
  ASSERT_EQ(IntervalsAt(40).size(), 1U);
  EXPECT_EQ(IntervalsAt(40)[0]["requests"], 1);
}

TEST_F(HistoryTest, LosesNoRequestBetweenThreads) {
  std::vector<std::thread> threads(4);
  for (std::thread& thread : threads) {
    thread = std::thread([this] {
      for (int i = 0; i < 90'000; ++i) history_.AddRequest(At(10 + i / 100), Duration(i), false);
    });
  }
  for (std::thread& thread : threads) thread.join();
  ASSERT_EQ(IntervalsAt(910).size(), 90U);
  for (const auto& interval : IntervalsAt(910)) EXPECT_EQ(interval["requests"], 4000);
}

}  // namespace
}  // namespace meridian::io
