// Deletes values whose row has timers (crdt/types/header.h), and timers that have no value.
//
//     [ "milk"   timer, deadline 12:30 ]     a line after 12:30: nobody has lengthened it in time
//     [ tombstone ]
//
// Replicas erase a value by themselves when its own TTL has run out and no timer has lengthened it.
// For everything else in such a row, the partition's sweeper writes one ordinary delete.
//
// A field's timers also hide its cells. Those are deleted first, and the timers a line later.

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
  static std::uint64_t EndOf(ByteView element, const crdt::Row& row);
  bool IsSettled(const crdt::RowKey& key, const crdt::Row& row) const;
  // Returns a field's fold, and those of its cells that count anything or are not everywhere yet.
  // They are named by their elements.
  std::vector<StoredRow> OpenCellsOf(const crdt::RowKey& field, std::size_t& cells_read);
  // Deletes those that the field's timers have ended. Returns whether the timers are still needed.
  bool SweepCells(Moment now, const crdt::RowKey& field, const crdt::Row& row,
                  const std::vector<StoredRow>& cells);
  void Sweep(Moment now, const crdt::RowKey& key, const std::vector<StoredRow>& cells);
  void Write(Moment now, PutOrder order);

  Replica& replica_;
  Coordinator& coordinator_;
  Lines& lines_;
  std::set<crdt::RowKey> noted_;
  Instant next_{};
  ReadGate gate_;
};

}  // namespace meridian::local
