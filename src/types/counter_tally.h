// The value of one counter, which follows changes of its cells, its header and the clock. It knows
// nothing of a field's timers, so it is of no use once one of them has passed.
//
//     CounterTally tally(view, Kind::kCounter);
//     for each row in CellsOf(counter):  tally.Add(element, row);
//     tally.Replace(element, before, after)      takes constant time, however many cells there are

#pragma once

#include <cstdint>
#include <optional>

#include "types/tally.h"

namespace meridian::types {

class CounterTally {
 public:
  // The cells of a sorted set's member are no counter, since they hold a score.
  static bool Suits(Kind kind);

  // `view` has the header. The tally begins empty, as of the view's instant.
  CounterTally(KeyView view, Kind kind) : tally_(std::move(view), kind), kind_(kind) {}

  // Takes the next row in storage order.
  void Add(ByteView element, const crdt::Row& row);
  // Accounts for deleted cells that were not added. Both figures are of all rows.
  void SetTotals(std::uint64_t rows, crdt::Stamp latest) { tally_.SetTotals(rows, latest); }
  // If this returns false, the tally stays true of its earlier instant.
  bool AdvanceTo(std::uint64_t now_ms);

  // If either of the next two fails, the tally is worthless.
  bool Replace(ByteView element, const crdt::Row& before, const crdt::Row& after);
  bool SetHeader(const crdt::Row& life);

  // Whether the counter's fold stands for this cell, so that the cell's row means nothing.
  bool IsFolded(ByteView element) const;
  bool HasHeaderOf(const KeyView& view) const;
  // A sum that may have met the end of 64 bits depends on the order of its cells, and is not known.
  bool HasValue() const { return !has_overflowed_; }
  // Returns nothing if every increment has been deleted or has expired.
  std::optional<crdt::Amount> Value() const;
  Extent ExtentOf() const { return tally_.summary().ExtentOf(); }
  const Summary& summary() const { return tally_.summary(); }
  const KeyView& view() const { return tally_.view(); }

 private:
  crdt::Amount AmountIn(ByteView element, const crdt::Row& row);
  void CountIn(ByteView element, const crdt::Row& row);
  void ForgetSumIfEmpty();

  Tally tally_;
  Kind kind_;
  LastFold fold_;
  std::uint64_t added_ = 0;       // This is the sum of the positive cells.
  std::uint64_t subtracted_ = 0;  // This is the magnitude of the negative ones.
  crdt::Amount fractions_{};      // This is the sum of what those two leave out.
  bool has_overflowed_ = false;
  // A cell whose versions differ changes its amount when one of them expires. No such version
  // expires between these instants.
  bool has_mixed_cells_ = false;
  std::uint64_t steady_from_ms_ = 0;
  std::uint64_t steady_until_ms_ = crdt::kNoDeadline;
};

}  // namespace meridian::types
