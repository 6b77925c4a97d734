// Tells a row that was collected from one that the disk has lost, in bounded turns.
//
//     a log row points at a row that is not stored
//         the rows of its Merkle leaf add up to the tree's sum    ──> it was collected
//         they do not                                             ──> it may be lost
//
// All members of a set share one leaf, so a leaf can have millions of rows. A small leaf is read at
// once. A large one is read by a cursor over several turns, and its rows have no verdict until the
// cursor ends. A verdict then stands for some seconds, so that a leaf is not read for every row.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "base/read_gate.h"
#include "local/part.h"
#include "local/replica/partition_trees.h"

namespace meridian::local {

struct LeafVerifierOptions {
  Duration interval = std::chrono::milliseconds(20);
  std::size_t small_leaf_rows = 64;
  // In each interval the cursor reads this many rows, and small leaves may take as many again.
  std::size_t rows_per_interval = 1000;
  Duration verdict_lifetime = std::chrono::seconds(10);
};

class LeafVerifier final : public Part {
 public:
  // The references must outlive this object.
  LeafVerifier(const topology::Ring& ring, Turn& turn, PartitionTrees& trees,
               LeafVerifierOptions options);

  // Why no row is stored under this key. After kUnknown the caller asks again in a later turn.
  RowAbsence WhyAbsent(crdt::PartitionKey key, ByteView storage_key);
  // Somebody waits for a verdict, so the cursor takes its next step at once.
  void Hurry() { next_step_ = {}; }

  void Tick(Moment now) override;
  Instant NextDeadline() const override;

 private:
  using Leaf = std::pair<crdt::PartitionKey, std::size_t>;
  struct Cursor {
    Leaf leaf;
    Bytes position;  // The rows below this key are in the sums.
    crdt::Sums sums;
  };

  Cursor CursorOf(Leaf leaf) const;
  // Reads at most `budget` rows and reduces it. Returns true, with a verdict, at the leaf's end.
  bool Advance(Cursor& cursor, std::size_t& budget);

  const topology::Ring& ring_;
  Turn& turn_;
  ReadGate gate_;
  const PartitionTrees& trees_;
  LeafVerifierOptions options_;
  std::map<Leaf, RowAbsence> verdicts_;  // A leaf that waits for the cursor has kUnknown.
  std::vector<Leaf> judged_;             // These got their verdicts since the last tick.
  std::deque<std::pair<Instant, Leaf>> expiries_;
  std::deque<Leaf> large_;
  std::optional<Cursor> cursor_;
  std::size_t spare_rows_ = options_.rows_per_interval;
  Instant next_step_{};
};

}  // namespace meridian::local
