#include "local/transfer/peer_clocks.h"

#include <algorithm>
#include <vector>

#include "local/replica/incarnations.h"

namespace meridian::local {
namespace {

// Clocks that agree as well as this would only make the start wait for another second.
constexpr Duration kClocksAgreeWithin = std::chrono::milliseconds(250);
constexpr std::uint64_t kClockMsMax = std::uint64_t{UINT32_MAX} * 1000;

}  // namespace

void PeerClocks::Add(Moment now, ProcessId peer, std::uint64_t clock_ms) {
  const std::chrono::milliseconds told(static_cast<std::int64_t>(std::min(clock_ms, kClockMsMax)));
  readings_[peer] = {WallTime(told), now.monotonic};
}

std::uint32_t PeerClocks::IncarnationReached(Moment now) const {
  std::vector<WallTime> clocks{now.wall};
  for (const auto& [peer, reading] : readings_) {
    clocks.push_back(reading.clock + (now.monotonic - reading.heard_at));
  }
  std::ranges::sort(clocks);
  const WallTime median = clocks[clocks.size() / 2];
  return median - now.wall > kClocksAgreeWithin ? IncarnationAt(median) : 0;
}

}  // namespace meridian::local
