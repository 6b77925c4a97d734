// The cells of one counter that no delete has reached. A delete keeps the row of each id, so these
// may be few among many, and the next delete needs only them.
//
//     LiveCells live(counter, header);
//     for each row in CellsOf(counter):  live.Add(element, row);
//     live.Next(element)                 the first of them from there on, if live.IsKnown()
//
// An expired cell is live, since a timer may still revive it. The list may name too many cells, but
// never too few. While most cells are live, they are only counted.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>

#include "crdt/types/fold.h"
#include "types/tally.h"

namespace meridian::local {

class LiveCells {
 public:
  // `counter` is its element, and `mark` is that of its header.
  LiveCells(Bytes counter, crdt::SeenVector mark)
      : counter_(std::move(counter)), mark_(std::move(mark)) {}

  // Takes the next row in storage order.
  void Add(ByteView element, const crdt::Row& row);
  // If any of the next four fails, the list is worthless.
  bool Replace(ByteView element, const crdt::Row& before, const crdt::Row& after);
  bool Erase(ByteView element);
  bool SetHeader(const crdt::Row& life);
  // Frees the list. It is known again once the cells that it had are deleted.
  bool Forget();
  // Takes the totals of all rows from the list by which this one was made.
  void KeepTotalsOf(const LiveCells& earlier);

  bool IsKnown() const { return unlisted_ == 0; }
  // Returns the element of the fold or of a listed cell, or the end of the counter's cells.
  Bytes Next(ByteView from) const;
  std::size_t listed() const { return owners_.size(); }
  std::uint64_t rows() const { return rows_; }
  std::uint64_t deleted() const { return rows_ - std::min(rows_, unlisted_ + listed()); }
  crdt::Stamp latest() const { return latest_; }

 private:
  ByteView OwnerOf(ByteView element) const { return element.substr(counter_.size()); }
  bool IsLive(ByteView owner, const crdt::Row& row) const;

  Bytes counter_;
  crdt::SeenVector mark_;
  crdt::Fold fold_;
  std::set<Bytes, std::less<>> owners_;
  std::uint64_t unlisted_ = 0;  // So many more cells are live.
  bool is_exact_ = true;        // No fold or mark has deleted any of the listed cells.
  std::uint64_t rows_ = 0;
  crdt::Stamp latest_{};
};

// Takes a place among the cells of a counter, and returns what LiveCells::Next does. Returns
// nothing if the cells have to be read instead.
using NextLiveCell = std::function<std::optional<Bytes>(ByteView from)>;

// Scans the range, but may step over cells that are not live.
void ScanLive(const types::ElementRange& range, const types::RowScanner& scan,
              const NextLiveCell& next_live, const types::RowVisitor& visit);

}  // namespace meridian::local
