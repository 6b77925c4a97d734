// Counters: a key's own, and those in the fields of a map. A counter is named by the element that
// its cells begin with, and its value is the sum of its fold and its visible cells.
//
//     CounterValue value;
//     for each row in CellsOf(counter):  value.Add(view, element, row);

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "types/element_range.h"
#include "types/key_view.h"

namespace meridian::types {

ElementRange CellsOf(ByteView counter);
// Returns the counter that a cell or a fold belongs to. `owner` is the end of `element`.
inline ByteView CounterOf(ByteView element, ByteView owner) {
  return element.substr(0, element.size() - owner.size());
}
inline Bytes FoldElementOf(ByteView counter) {
  return Bytes(counter) + Bytes(crdt::kFoldOwner);
}

// Once a cell's generation is complete, a delete must be written into the fold instead. This
// returns what to merge into the fold, or nothing if the cell itself takes the delete.
std::optional<crdt::Fold> DeleteInFold(const crdt::Fold& fold, ByteView owner);

class CounterValue {
 public:
  CounterValue() = default;
  // Stands for cells that were added up elsewhere.
  explicit CounterValue(std::optional<crdt::Amount> sum) {
    if (sum) lowest_.emplace(0, *sum);
  }

  // A field's timers apply to the cells that are added after this.
  void SetTimers(FieldTimers timers) { timers_ = std::move(timers); }
  // The rows of one counter may come in any order.
  void Add(const KeyView& view, ByteView element, const crdt::Row& row);
  void Add(const KeyView& view, const crdt::Element& name, const crdt::Row& row) {
    Add(view, name.kind, name.owner, row);
  }
  // Returns nothing if every increment has been deleted or has expired.
  std::optional<crdt::Amount> Value() const;

 private:
  void Add(const KeyView& view, Kind kind, ByteView owner, const crdt::Row& row);
  crdt::Amount& SumOf(std::uint64_t generation);

  FieldTimers timers_;
  crdt::Fold fold_;
  // These are keyed by generation. Most counters have one, so the lowest is kept out of the map.
  std::optional<std::pair<std::uint64_t, crdt::Amount>> lowest_;
  std::map<std::uint64_t, crdt::Amount> sums_;
};

}  // namespace meridian::types
