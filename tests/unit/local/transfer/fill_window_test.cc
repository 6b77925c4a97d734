#include "local/transfer/fill_window.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

namespace meridian::local {
namespace {

// A source with endless pages is behind a link with a queue.
class FillWindowTest : public testing::Test {
 protected:
  // Returns the percentage of the link's rate that so many answers have used.
  std::int64_t Fetch(int answers, std::size_t bytes = FillWindow::kPageBytes) {
    const Duration on_wire = Duration(std::chrono::seconds(bytes)) / bytes_per_second_;
    const Instant began = now_;
    for (int left = answers; left > 0;) {
      const Instant next = std::max(now_, window_.NextRequestAt(flights_.size()));
      if (flights_.empty() || next < flights_.front().first) {
        now_ = next;
        link_free_at_ = std::max(link_free_at_, now_ + round_trip_) + on_wire;
        flights_.emplace_back(link_free_at_, window_.OnRequest(now_));
        continue;
      }
      now_ = flights_.front().first;
      window_.OnAnswer(now_, flights_.front().second, bytes);
      flights_.pop_front();
      --left;
    }
    return on_wire * answers * 100 / (now_ - began);
  }

  FillWindow window_;
  std::int64_t bytes_per_second_ = 12'500'000;
  Duration round_trip_ = std::chrono::milliseconds(80);
  Instant now_{};
  Instant link_free_at_{};
  std::deque<std::pair<Instant, FillWindow::Request>> flights_;
};

TEST_F(FillWindowTest, ItFillsALinkAndKeepsItsQueueShort) {
  Fetch(100);
  EXPECT_GE(Fetch(500), 99);
  EXPECT_LE(window_.limit(), 16U) << "the link itself holds eight pages";
}

TEST_F(FillWindowTest, ItFillsADistantLink) {
  round_trip_ = std::chrono::milliseconds(300);
  Fetch(200);
  EXPECT_GE(Fetch(500), 99);
}

TEST_F(FillWindowTest, ItFollowsALinkThatSlowsDownAndRecovers) {
  Fetch(100);
  bytes_per_second_ /= 100;
  Fetch(50);
  EXPECT_EQ(window_.limit(), FillWindow::kRequestsMin);
  bytes_per_second_ *= 100;
  Fetch(100);
  EXPECT_GE(Fetch(500), 99);
}

TEST_F(FillWindowTest, SmallAnswersOpenItOnlyALittleOnASlowLink) {
  bytes_per_second_ = 125'000;
  Fetch(500, 100);
  EXPECT_EQ(window_.limit(), 8U);
}

TEST_F(FillWindowTest, ItsAnswersFitItsMemory) {
  bytes_per_second_ *= 100;
  Fetch(500);
  EXPECT_EQ(window_.limit(), 48U);
  Fetch(1, std::size_t{1} << 20);
  EXPECT_EQ(window_.limit(), 6U);
}

TEST_F(FillWindowTest, RequestsDoNotLeaveInABurst) {
  Fetch(100);
  window_.OnRequest(now_);
  EXPECT_GT(window_.NextRequestAt(2), now_);
  EXPECT_LT(window_.NextRequestAt(2), now_ + round_trip_ / 8);
}

TEST_F(FillWindowTest, ATimeoutClosesIt) {
  Fetch(100);
  window_.OnTimeout();
  EXPECT_EQ(window_.NextRequestAt(2), kNever);
}

}  // namespace
}  // namespace meridian::local
