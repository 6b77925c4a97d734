// Deletes values whose row has timers (crdt/types/header.h), and timers that have no value.
//
//     [ "milk"   timer, deadline 12:30 ]     a line after 12:30: nobody has lengthened it in time
//     [ tombstone ]
//
// Replicas erase a value by themselves when its own TTL has run out and no timer has lengthened it.
// For everything else in such a row, the partition's sweeper writes one ordinary delete.

#pragma once

#include <cstdint>
#include <set>

#include "local/collection/lines.h"
#include "local/coordinator/coordinator.h"
#include "local/part.h"

namespace meridian::local {

// Returns the instant from which nothing in a value's row matters, or crdt::kNoDeadline.
std::uint64_t EndOfTimedRow(const crdt::Row& row);

class TimerSweeper final : public Part {
 public:
  // All of these must outlive this object.
  TimerSweeper(Replica& replica, Coordinator& coordinator, Lines& lines)
      : replica_(replica), coordinator_(coordinator), lines_(lines) {}

  // Takes any stored row. Returns whether it has ended, and is yet to be deleted.
  bool OnRow(const Bytes& storage_key, const crdt::Row& row);

  void Tick(Moment now) override;
  Instant NextDeadline() const override { return noted_.empty() ? kNever : next_; }
  std::size_t waiting() const { return noted_.size(); }

 private:
  crdt::PartitionKey PartitionOf(const crdt::RowKey& key) const;
  bool IsSettled(crdt::PartitionKey partition, const crdt::Row& row) const;
  void Sweep(Moment now, const crdt::RowKey& key);

  Replica& replica_;
  Coordinator& coordinator_;
  Lines& lines_;
  std::set<crdt::RowKey> noted_;
  Instant next_{};
  ReadGate gate_;
};

}  // namespace meridian::local
