#include "homelog/page_flights.h"

#include <gtest/gtest.h>

#include "base/big_endian.h"

namespace meridian::homelog {
namespace {

using std::chrono::milliseconds;

// Sends pages of 1 KB rows as the window allows, over a link that carries one after the other.
struct PagedLink {
  void Send() {
    Page page{.after = {.at = {.index = ++sent}}};
    AppendBigEndian(page.until, sent);
    page.rows.push_back({{}, Bytes(1000 * flights.rows_of_next(), 'v')});
    flights.OnSent(now, page);
    const Duration travels = std::chrono::microseconds(8 * SizeOf(page.rows) / mbit);
    longest_queue = std::max(longest_queue, free_at - now);
    free_at = std::max(free_at, now) + travels;
    busy += travels;
    reports.emplace_back(free_at + round_trip, page.until);
  }
  void Run(std::uint64_t pages) {
    for (; sent < pages; reports.pop_front()) {
      while (flights.empty() || flights.Next()) Send();
      most_bytes = std::max(most_bytes, flights.bytes());
      now = reports.front().first;
      EXPECT_TRUE(flights.OnCursor(now, reports.front().second));
    }
  }

  std::size_t mbit;
  Duration round_trip = milliseconds(80);
  PageFlights flights{};
  std::deque<std::pair<Instant, Bytes>> reports{};
  std::uint64_t sent = 0;
  Instant now{};
  Instant free_at{};
  Duration busy{};
  Duration longest_queue{};
  std::size_t most_bytes = 0;
};

TEST(PageFlightsTest, ALinkIsKeptBusyWithAShortQueue) {
  for (const int round_trip_ms : {10, 80, 300}) {
    PagedLink link{100, milliseconds(round_trip_ms)};
    link.Run(1000);
    EXPECT_GE(100 * link.busy / (link.free_at - Instant{}), 90) << round_trip_ms;
    EXPECT_LT(link.longest_queue, milliseconds(200)) << round_trip_ms;
  }
}

TEST(PageFlightsTest, ASlowLinkHoldsAFewSmallPages) {
  PagedLink link{2};
  link.Run(100);
  EXPECT_LT(link.most_bytes, 400'000U);
}

TEST(PageFlightsTest, AFastLinkIsBoundedByMemory) {
  PagedLink link{10'000};
  link.Run(200);
  EXPECT_GE(link.most_bytes, PageFlights::kBytesMax);
  EXPECT_LT(link.most_bytes, PageFlights::kBytesMax + (1U << 20));
}

TEST(PageFlightsTest, EntriesWaitForTheOldestPage) {
  PagedLink link{1000};
  link.Run(50);
  ASSERT_GT(link.reports.size(), 2U);
  EXPECT_EQ(link.flights.index(), link.sent - link.reports.size() + 1);
}

TEST(PageFlightsTest, AfterALossOnePageTravelsAlone) {
  PagedLink link{1000};
  link.Run(50);
  link.flights.Rewind();
  link.Send();
  EXPECT_FALSE(link.flights.Next());
}

TEST(PageFlightsTest, NothingFollowsTheLastPageAndNoCursorPassesIt) {
  PagedLink link{1000};
  link.Run(50);
  link.flights.OnSent(link.now, {});
  link.flights.OnCursor(link.now, "z");
  ASSERT_FALSE(link.flights.empty());
  EXPECT_FALSE(link.flights.Next());
  EXPECT_TRUE(link.flights.OnCursor(link.now, std::nullopt));
  EXPECT_EQ(link.flights.bytes(), 0U);
}

}  // namespace
}  // namespace meridian::homelog
