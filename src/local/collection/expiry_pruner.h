// Erases entries of the expiry index that their rows no longer have.
//
//     index   (Monday, A:1) -> session    (Friday, A:2) -> session
//     row     session, written as A:2     so the first entry goes
//
// A write erases the entries that it replaces, but releases up to 0.3 left them until their
// deadlines. Such a release may have run since the last pass, and would leave no sign of that. So
// each start makes one pass, a page at a time. It is quick where entries are stale, and takes its
// time where they are live. Entries that are due belong to row_collector.h.

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "base/read_gate.h"
#include "local/replica/replica.h"

namespace meridian::local {

class ExpiryPruner {
 public:
  static constexpr std::size_t kEntriesAtOnce = 200;

  // Both must outlive this object.
  ExpiryPruner(Turn& turn, Replica& replica) : turn_(turn), replica_(replica) {}

  // Adds a partition to the pass.
  void Add(Moment now, crdt::PartitionKey key);

  void Tick(Moment now);
  Instant NextDeadline() const {
    return partitions_.empty() || gate_.IsWaiting(turn_) ? kNever : next_;
  }

  std::uint64_t pruned() const { return pruned_; }

 private:
  // Prunes the next page of the first partition, and returns how long to pause after it.
  Duration PrunePage(std::size_t& budget);

  Turn& turn_;
  Replica& replica_;
  std::deque<crdt::PartitionKey> partitions_;
  Bytes from_;  // The first partition goes on at this entry. It is empty before its first page.
  Instant next_{};
  ReadGate gate_;
  std::uint64_t pruned_ = 0;
};

}  // namespace meridian::local
