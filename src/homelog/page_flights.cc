#include "homelog/page_flights.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::homelog {
namespace {

constexpr Duration kPagesQueueFor = std::chrono::milliseconds(100);
constexpr std::size_t kPagesOfAWindow = 8;
constexpr std::size_t kSmallPageBytes = std::size_t{128} << 10;
constexpr std::size_t kBytesOfAnEmptyPage = 256;

}  // namespace

void PageFlights::OnSent(Instant now, const Page& page) {
  const std::size_t bytes = kBytesOfAnEmptyPage + SizeOf(page.rows);
  last_index_ = page.after.at.index;
  flights_.push_back({page.until, last_index_, bytes, bytes_, now});
  bytes_ += bytes;
  const std::size_t wanted = std::max(kSmallPageBytes, window_ / kPagesOfAWindow);
  rows_ = std::clamp(rows_ * wanted / bytes, kRowsMin, Budget::kRowsMax);
}

bool PageFlights::OnCursor(Instant now, const std::optional<Bytes>& cursor) {
  const auto is_taken = [&](const Flight& one) {
    return !cursor || (!one.until.empty() && *cursor >= one.until);
  };
  const std::size_t before = flights_.size();
  for (; !empty() && is_taken(flights_.front()); flights_.pop_front()) {
    Measure(now, flights_.front());
    bytes_ -= flights_.front().bytes;
  }
  MERIDIAN_CHECK(empty() == (bytes_ == 0));
  return flights_.size() != before;
}

// A page that was sent twice may seem faster than the link is. So the window at most doubles, and
// each page that has travelled alone measures the shortest round trip anew.
void PageFlights::Measure(Instant now, const Flight& taken) {
  const Duration took = std::max(now - taken.sent_at, Duration(1));
  shortest_round_trip_ = taken.bytes_ahead == 0 ? took : std::min(shortest_round_trip_, took);
  const Duration allowed = std::min(shortest_round_trip_ + kPagesQueueFor, 2 * took);
  const auto percent = static_cast<std::size_t>(100 * allowed / took);
  window_ = std::min(kBytesMax, (taken.bytes_ahead + taken.bytes) * percent / 100);
}

void PageFlights::Rewind() {
  flights_.clear();
  bytes_ = window_ = 0;
  rows_ = std::min(rows_, kRowsOfFirstPage);
}

std::optional<Bytes> PageFlights::Next() const {
  MERIDIAN_CHECK(!empty());
  const Bytes& place = flights_.back().until;
  const bool has_room = bytes_ < window_ && flights_.size() < kPagesMax;
  return has_room && !place.empty() ? std::optional(place) : std::nullopt;
}

}  // namespace meridian::homelog
