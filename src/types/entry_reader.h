// Reads values and entries from their rows without copying them.
//
//     EntryReader entry;
//     for each row of a field:  entry.Add(view, element, row);
//     entry.Take()              an item that points into these rows

#pragma once

#include <optional>

#include "types/counter.h"
#include "types/sorted_set.h"
#include "types/string.h"

namespace meridian::types {

// Returns what a key's own register shows. Of siblings that is the first.
std::optional<ByteView> ShownValueIn(crdt::Policy policy, const crdt::Row& row,
                                     std::uint64_t now_ms);

class EntryReader {
 public:
  // The row of a field's value must come before its cells.
  void Add(const KeyView& view, ByteView element, const crdt::Row& row);
  // Replaces whatever cells were added by their known sum.
  void SetCount(std::optional<crdt::Amount> sum) { counter_ = CounterValue(sum); }
  // Returns nothing if the rows show nothing. The reader is then ready for another entry.
  std::optional<Item> Take();

 private:
  std::optional<Item> ItemRead();
  void AddRegister(const KeyView& view, ByteView element, const crdt::Row& row);

  std::optional<ByteView> value_;
  Bytes merged_;
  std::uint64_t ttl_ms_ = 0;
  CounterValue counter_;
  Score score_;
};

}  // namespace meridian::types
