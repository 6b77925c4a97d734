#include "local/membership/starvation_watch.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

class StarvationWatchTest : public testing::Test {
 protected:
  StarvationWatchTest() { used_ms = 0; }

  // In each period the node has turns for `awake_ms`, and none for the rest.
  void Run(int periods, int period_ms, int awake_ms, bool computes_meanwhile = false) {
    for (int ms = 0; ms < periods * period_ms; ++ms, ++now_ms_) {
      const bool is_awake = ms % period_ms < awake_ms;
      if (is_awake || computes_meanwhile) ++used_ms;
      if (is_awake) watch_.Tick(At(now_ms_));
    }
  }

  static inline std::int64_t used_ms = 0;
  std::int64_t now_ms_ = 1000;
  StarvationWatch watch_{[]() -> Duration { return std::chrono::milliseconds(used_ms); }};
};

TEST_F(StarvationWatchTest, FindsANodeThatRunsATenthOfTheTimeWithinFourSeconds) {
  for (const int period_ms : {50, 100, 200, 500, 1000}) {
    Run(1, 40'000, 40'000);
    ASSERT_FALSE(watch_.is_starved());
    Run(4000 / period_ms, period_ms, period_ms / 10);
    EXPECT_TRUE(watch_.is_starved()) << period_ms;
  }
}

TEST_F(StarvationWatchTest, ANodeWhoseOwnTurnsAreLongIsNotStarved) {
  Run(100, 100, 1, true);
  EXPECT_FALSE(watch_.is_starved());
}

TEST_F(StarvationWatchTest, NorIsOneThatRunsHalfOfTheTime) {
  Run(100, 100, 50);
  EXPECT_FALSE(watch_.is_starved());
}

TEST_F(StarvationWatchTest, NorOneThatStandsStillNowAndThen) {
  Run(5, 10'000, 3000);
  EXPECT_FALSE(watch_.is_starved());
}

TEST_F(StarvationWatchTest, ANodeStaysStarvedForHalfAMinuteAfterItHasRecovered) {
  Run(40, 100, 10);
  Run(1, 25'000, 25'000);
  EXPECT_TRUE(watch_.is_starved());
  Run(1, 7000, 7000);
  EXPECT_FALSE(watch_.is_starved());
}

}  // namespace
}  // namespace meridian::local
