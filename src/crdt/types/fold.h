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
#include <map>
#include <optional>

#include "crdt/row.h"

namespace meridian::crdt {

// An id is refused so many seconds after its generation at the latest, also if its counter was
// never folded. Until then its cell is not erased with a life.
inline constexpr std::uint64_t kIdSecondsMax = 3600;

// All bounds are exclusive, and none binds generation 0.
struct Fold {
  std::uint64_t closed = 0;
  std::uint64_t complete = 0;
  std::uint64_t folded = 0;
  std::int64_t sum = 0;       // of what was folded
  std::uint64_t last_ms = 0;  // the latest stamp in the sum; 0: nothing is in it
  std::uint64_t deleted = 0;  // a value that `complete` had

  bool Refuses(std::uint64_t generation) const { return generation != 0 && generation < closed; }
  // Whether a delete of such a cell has to be written here instead.
  bool Deletes(std::uint64_t generation) const { return generation != 0 && generation < complete; }
  // Whether readers leave such a cell out.
  bool Hides(std::uint64_t generation) const {
    return generation != 0 && generation < std::max(folded, deleted);
  }
  bool IsLive(std::uint64_t horizon_ms) const {
    return last_ms != 0 && last_ms >= horizon_ms && deleted < folded;
  }
  void Merge(const Fold& other);

  friend bool operator==(const Fold&, const Fold&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(closed, complete, folded, sum, last_ms, deleted);
  }
};

// What the versions of a fold's row say together.
Fold FoldOf(const Row& row);

// The value of a counter, from its rows in any order.
class CounterSum {
 public:
  void Add(ByteView owner, const Row& row, std::uint64_t horizon_ms);
  // Nothing when no increment is left that was neither deleted nor has ended.
  std::optional<std::int64_t> Value() const;

 private:
  Fold fold_;
  std::map<std::uint64_t, std::int64_t> sums_;  // by generation
};

}  // namespace meridian::crdt
