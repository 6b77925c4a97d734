// Sorted sets: maps whose values are scores. A member's register holds the score that was set last,
// as text, and its cells hold what each region has added since.
//
//     z"ada" [register "10"]   z"ada"+A [cell 2.5]   z"ada"+B [cell 1]       ada: 13.5
//
// ZADD GT and LT put ">" or "<" before the text. Concurrent scores apply in the order of their
// stamps, and such a one only if it is better than the score before it.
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
crdt::Amount AddAmounts(Kind kind, crdt::Amount one, crdt::Amount other);
crdt::Amount AmountOfCell(Kind kind, const crdt::Cell& cell);

// Which of the scores that were set concurrently a new one replaces.
enum class ScoreRule : std::uint8_t { kAny, kLower, kHigher };

// Returns the value for a member's register.
Bytes StoredScore(ByteView text, ScoreRule replaces);
// Whether a score in this member's register may count although another was set later.
bool HasScoreRules(const crdt::Row& row);
// Returns the text of the score that the register's versions come to. Requires that one has a
// value.
ByteView SetScoreIn(const crdt::Row& visible);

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
  std::map<Bytes, crdt::Amount> amounts_;  // These are keyed by owner.
};

}  // namespace meridian::types
