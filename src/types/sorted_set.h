// Sorted sets: maps whose values are scores. A member's register holds the score that was set last,
// as text, and its cells hold what each region has added since.
//
//     z"ada" [register "10"]   z"ada"+A [cell 2.5]   z"ada"+B [cell 1]       ada: 13.5
//
// Cells are summed in row order and then added to the register, so all regions get the same double,
// and folding the oldest cells does not change it.

#pragma once

#include <bit>
#include <cstdint>
#include <map>
#include <optional>

#include "types/key_view.h"

namespace meridian::types {

// Cells, folds and increments hold an amount. In a sorted set, that is the bits of a finite double.
inline std::int64_t AmountOfScore(double score) {
  return std::bit_cast<std::int64_t>(score);
}

// Both stay within the range of the kind's numbers.
std::int64_t AddAmounts(Kind kind, std::int64_t one, std::int64_t other);
std::int64_t AmountOfCell(Kind kind, const crdt::Cell& cell);

// One member's score, put together from its rows in any order.
class Score {
 public:
  void Add(const KeyView& view, const crdt::Element& name, ByteView element, const crdt::Row& row);

  // Returns nothing if the member is absent.
  std::optional<double> Value() const;
  bool HasIncrements() const { return Increments().has_value(); }

 private:
  std::optional<double> Increments() const;

  std::optional<double> last_set_;
  crdt::Fold fold_;
  std::map<Bytes, std::int64_t> amounts_;  // These are keyed by owner.
};

}  // namespace meridian::types
