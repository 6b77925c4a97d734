// Lets a piece of work read without waiting for the disk
// (docs/adr/0042-no-waiting-for-the-disk.md).
//
//     if (!gate.Try(turn, [&] { page = ReadPage(turn); })) return;    and try again later
//
// The function is rehearsed (base/turn.h). If all that it has read was in memory, its results
// count. Otherwise the gate orders a prefetch of what it has missed. Reads that depend on each
// other take several such rounds.

#pragma once

#include <cstdint>

#include "base/turn.h"

namespace meridian {

class ReadGate {
 public:
  // A cache that is too small may lose the first reads before the last have come. After so many
  // rounds without success, the work waits for the disk instead.
  static constexpr std::uint32_t kRoundsMax = 16;
  static constexpr std::size_t kUsualRowsAhead = 256;

  // A scan that misses has at least `rows_ahead` entries fetched.
  template <class Read>
  bool Try(Turn& turn, const Read& read, std::size_t rows_ahead = kUsualRowsAhead) {
    if (rounds_ >= kRoundsMax && !IsWaiting(turn) && !turn.IsRehearsing()) {
      turn.prefetches().AllowBlocking();
      rounds_ = 0;
      read();
      return true;
    }
    Turn::Rehearsal rehearsal(turn, rows_ahead, rounds_ == 0);
    read();
    if (!turn.HasMissed()) {
      rounds_ = 0;
      return true;
    }
    if (IsWaiting(turn)) {
      turn.prefetches().Extend(id_, rehearsal.TakeMisses());
    } else {
      id_ = turn.prefetches().Order(rehearsal.TakeMisses());
      ++rounds_;
    }
    return false;
  }

  // These two are for work that waits for a vote instead (local/replica/open_votes.h).
  void WaitFor(std::uint64_t id) { id_ = id; }
  // Returns what was passed at the first call.
  std::uint64_t ArrivedAt(std::uint64_t now) {
    return arrived_at_ = arrived_at_ == 0 ? now : arrived_at_;
  }

  // This is the last prefetch, or 0.
  std::uint64_t id() const { return id_; }
  bool IsWaiting(const Turn& turn) const { return turn.prefetches().IsOpen(id_); }

  // These two are for a part that works in its Tick. It is due at once when its prefetch has ended.
  Instant Wake(const Turn& turn, Instant otherwise) const {
    return id_ != 0 && !IsWaiting(turn) ? Instant{} : otherwise;
  }
  // Returns true once for each prefetch that has ended.
  bool TakeWake(const Turn& turn) { return !IsWaiting(turn) && std::exchange(id_, 0) != 0; }

 private:
  std::uint64_t id_ = 0;
  std::uint64_t arrived_at_ = 0;
  std::uint32_t rounds_ = 0;
};

}  // namespace meridian
