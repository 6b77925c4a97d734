#include "local/transfer/fill_window.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::local {
namespace {

// Small answers say little about the link. Should all the next ones be full pages, the measured
// rate must still bring them within this time, unless they are few.
constexpr Duration kWindowDrainsWithin = std::chrono::seconds(1);
constexpr std::size_t kFewRequests = 8;
// Half of a short round trip would not even out answers of different sizes, or a busy turn.
constexpr Duration kHeadroomMin = std::chrono::milliseconds(40);

// Scales an amount that came within `measured` to the time `wanted`, and rounds it.
std::size_t AtSameRate(std::uint64_t amount, Duration measured, Duration wanted) {
  const auto whole = static_cast<std::uint64_t>(measured.count());
  return (amount * static_cast<std::uint64_t>(wanted.count()) + whole / 2) / whole;
}

}  // namespace

// A burst would be answered in one long turn of the source, while its clients wait.
Instant FillWindow::NextRequestAt(std::size_t under_way) const {
  if (under_way < kRequestsMin) return Instant{};
  if (under_way >= limit_) return kNever;
  if (has_answer_) return Instant{};
  return last_request_at_ + shortest_round_trip_ / static_cast<Duration::rep>(2 * limit_);
}

FillWindow::Request FillWindow::OnRequest(Instant now) {
  last_request_at_ = now;
  has_answer_ = false;
  return {now, answers_, bytes_};
}

void FillWindow::OnAnswer(Instant now, const Request& request, std::size_t bytes) {
  MERIDIAN_CHECK(!request.is_repeated);
  ++answers_;
  has_answer_ = true;
  bytes_ += bytes;
  expected_bytes_ = std::max({kPageBytes, bytes, expected_bytes_ - expected_bytes_ / 16});
  const Duration round_trip = std::max(now - request.sent_at, Duration(1));
  shortest_round_trip_ = std::min(shortest_round_trip_, round_trip);
  const Duration headroom = std::max(shortest_round_trip_ / 2, kHeadroomMin);
  const std::size_t by_delay = kRequestsMin + AtSameRate(answers_ - request.answers, round_trip,
                                                         shortest_round_trip_ + headroom);
  const std::size_t by_rate =
      AtSameRate(bytes_ - request.bytes, round_trip, kWindowDrainsWithin) / expected_bytes_;
  limit_ =
      std::max(kRequestsMin, std::min({by_delay, std::max(by_rate, kFewRequests), memory_limit()}));
}

}  // namespace meridian::local
