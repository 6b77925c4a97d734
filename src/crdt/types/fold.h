// What has become of a counter's old cells: one row in their place, before the others.
//
//     cells      100.a {5}   130.b {2}   900.c {1}                    value 8
//     fold       {closed 300}                   generations below 300 take no increment
//                {complete 300}                 all of these are known; deletes name them at once
//                {folded 300, sum 7}            readers leave their cells out, which are erased
//
// A line lies between each two steps (local/collection/fold_sweep.h). Every field only goes
// forward, so concurrent versions merge, and a cell that arrives late is never counted again.

#pragma once

#include <cstdint>

#include "crdt/row.h"
#include "crdt/types/amount.h"

namespace meridian::crdt {

// No generation is closed before it is so many seconds old.
inline constexpr std::uint64_t kIdSecondsMin = 600;
// An id is refused so many seconds after its generation at the latest, also if its counter was
// never folded. Until then its cell is not erased with a life.
inline constexpr std::uint64_t kIdSecondsMax = 3600;

// All bounds are exclusive, and none binds generation 0.
struct Fold {
  std::uint64_t closed = 0;
  std::uint64_t complete = 0;
  std::uint64_t folded = 0;
  Amount sum{};               // of what was folded
  std::uint64_t last_ms = 0;  // the latest stamp in the sum; 0: nothing is in it
  std::uint64_t deleted = 0;  // a value that `complete` had
  Lineage lineage{};          // Timers treat the sum as a version with this lineage and `last_ms`.

  bool Refuses(std::uint64_t generation) const { return generation != 0 && generation < closed; }
  // Whether a delete of such a cell has to be written here instead.
  bool Deletes(std::uint64_t generation) const { return generation != 0 && generation < complete; }
  // Whether readers leave such a cell out.
  bool Hides(std::uint64_t generation) const {
    return generation != 0 && generation < std::max(folded, deleted);
  }
  // Whether there is a sum that no delete has covered. It may have expired.
  bool HasSum() const { return last_ms != 0 && deleted < folded; }
  void Merge(const Fold& other);

  friend bool operator==(const Fold&, const Fold&) = default;
  // A lineage and then a fraction are stored behind the rest, as far as there are any.
  template <class Archive>
  void save(Archive& archive) const {
    archive(closed, complete, folded, sum.whole, last_ms, deleted);
    if (lineage != Lineage{} || sum.fraction != 0) archive(lineage.era, lineage.deadline_ms);
    if (sum.fraction != 0) archive(sum.fraction);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(closed, complete, folded, sum.whole, last_ms, deleted);
    if (archive.empty()) return;
    archive(lineage.era, lineage.deadline_ms);
    if (archive.empty())
      return codec::Require(lineage != Lineage{}, "an empty lineage is not stored");
    archive(sum.fraction);
    codec::Require(sum.fraction != 0 && sum.fraction < Amount::kOne,
                   "a fold's fraction is out of range");
  }
};

// What the versions of a fold's row say together.
Fold FoldOf(const Row& row);

}  // namespace meridian::crdt
