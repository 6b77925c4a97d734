// A cell of a counter: what one owner has added, and up to where deletes have covered that.
//
//     {n 3, sum 12}                        three increments, 12 together
//     {n 3, sum 12, n0 3, sum0 12}         deleted: worth 0
//     {n 4, sum 13, n0 3, sum0 12}         one more increment since, or beside the delete: worth 1
//
// Each half only goes forward, so of several states of a cell the higher of each half is the
// latest.

#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/result.h"
#include "crdt/types/amount.h"

namespace meridian::crdt {

// What an owner had added when a life of its counter ended (crdt/types/life.h). For readers whose
// horizon has reached that end it is as good as deleted.
struct EndedPart {
  std::uint64_t n = 0;
  std::int64_t sum = 0;
  std::uint64_t at_ms = 0;

  friend auto operator<=>(const EndedPart&, const EndedPart&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(n, sum, at_ms);
  }
};

struct Cell {
  std::uint64_t n = 0;   // increments of the owner
  Amount sum{};          // their total
  std::uint64_t n0 = 0;  // of these, covered by deletes
  Amount sum0{};         // their total
  EndedPart ended{};     // stored behind the rest, and only if there is one

  // Returns what was added that no delete has covered. Value rounds that down.
  Amount Added() const { return Minus(sum, sum0).amount; }
  std::int64_t Value() const { return Added().whole; }
  // Whether anything was added that no delete has covered.
  bool IsLive() const { return n > n0; }
  // The higher of each half.
  void Merge(const Cell& other);

  friend bool operator==(const Cell&, const Cell&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(n, sum.whole, n0, sum0.whole);
  }
};

// What is to be made of a cell.
struct CellWrite {
  Amount by{};             // of the owner's next increment, if `reached` says nothing
  Cell reached;            // at least this: an increment that brings its place, or a delete
  bool is_delete = false;  // covers `reached`
};

Bytes EncodeCell(const Cell& cell);
Result<Cell> DecodeCell(ByteView bytes);

}  // namespace meridian::crdt
