#include "wan/shipping/lag.h"

#include <algorithm>
#include <set>

namespace meridian::wan {
namespace {

constexpr Duration kFresh = std::chrono::seconds(3);
// Of a mutation that is not held, also where the origin's clock is ahead.
constexpr Duration kLeastAge = std::chrono::milliseconds(1);
// A gateway that is this far behind another's word is gone.
constexpr Duration kGone = std::chrono::seconds(6);

}  // namespace

void Lag::OnHeartbeat(Moment now, std::uint32_t gateway, const Heartbeat& beat) {
  if (beat.shares == 0) return;  // it does not know yet what is held here
  words_[gateway] = {beat, now};
  std::erase_if(words_,
                [&](const auto& word) { return now.monotonic - word.second.at.monotonic > kGone; });
  if (!HasAllShares(now)) return;
  complete_at_ = now.monotonic;
  std::uint64_t until = UINT64_MAX;
  for (const auto& [from, word] : words_) until = std::min(until, word.beat.complete_until_ms);
  if (until != 0) complete_until_ms_ = until;
}

void Lag::Remember(const local::LastWord& word) {
  if (words_.empty()) remembered_ = word;
}

std::optional<local::LastWord> Lag::LastWordOf(RegionId origin, Moment now) const {
  if (words_.empty()) return remembered_;
  const LagNow lag = Now(now);
  if (lag.complete_until_ms == 0) return std::nullopt;
  return local::LastWord{origin, lag.complete_until_ms, lag.mutations};
}

LagNow Lag::Remembered(Moment now) const {
  LagNow lag;
  if (!remembered_) return lag;
  lag.heard = lag.unknown = true;
  lag.mutations = remembered_->mutations;
  lag.complete_until_ms = remembered_->complete_until_ms;
  const auto until = std::chrono::milliseconds(static_cast<std::int64_t>(lag.complete_until_ms));
  lag.age = std::max<Duration>(now.wall - WallTime(until), kLeastAge);
  return lag;
}

// As many as anyone says there are.
bool Lag::HasAllShares(Moment now) const {
  std::uint32_t shares = 1;
  std::set<std::pair<std::uint32_t, std::uint32_t>> spoken_for;  // of how many, which
  for (const auto& [gateway, word] : words_) {
    if (now.monotonic - word.at.monotonic > kFresh) continue;
    shares = std::max(shares, word.beat.shares);
    spoken_for.emplace(word.beat.shares, word.beat.share);
  }
  return std::ranges::count(spoken_for, shares, [](const auto& one) { return one.first; }) >=
         shares;
}

void Lag::OnHeld(Moment now, crdt::Stamp stamp) {
  const std::int64_t age = Milliseconds(now.wall - stamp.wall());
  held_ms_.Add(static_cast<std::uint64_t>(std::max<std::int64_t>(age, 0)));
}

LagNow Lag::Now(Moment now) const {
  if (words_.empty()) return Remembered(now);
  LagNow lag;
  lag.complete_until_ms = complete_until_ms_;
  lag.unknown = !complete_at_;
  const Duration incomplete = complete_at_ ? now.monotonic - *complete_at_ : Duration{};
  if (incomplete > kFresh) {
    lag.unknown = true;
    lag.age = incomplete;
  }
  for (const auto& [gateway, word] : words_) {
    lag.heard = true;
    lag.mutations += word.beat.mutations;
    lag.bytes += word.beat.bytes;
    const Duration silent = now.monotonic - word.at.monotonic;
    lag.unknown = lag.unknown || silent > kFresh;
    if (word.beat.mutations != 0) {
      const auto since = std::chrono::milliseconds(static_cast<std::int64_t>(word.beat.oldest_ms));
      const WallTime as_of = silent > kFresh ? now.wall : word.at.wall;
      lag.age = std::max({lag.age, as_of - WallTime(since), kLeastAge});
    } else if (silent > kFresh) {
      lag.age = std::max(lag.age, silent);
    }
  }
  return lag;
}

}  // namespace meridian::wan
