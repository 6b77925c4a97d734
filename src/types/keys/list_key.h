// A key's list, which only homes have. Its elements are the nameless entries of one tree.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "types/home/home_slot.h"

namespace meridian::types {

enum class ListEnd : std::uint8_t { kLeft, kRight };

// The views that it returns are valid until the list is changed.
class List {
 public:
  // Returns nothing if the key holds another type. Outside a home, no key is a list.
  static std::optional<List> Open(Slot& slot, ByteView name);

  std::uint64_t Size() const;
  // Requires a place below the size.
  ByteView At(std::uint64_t place) { return key_->entries().At(place).value; }
  std::vector<ByteView> Slice(std::uint64_t first, std::uint64_t count);
  // Returns the places of up to `count` equal elements among the first `searched` from this end,
  // after it has skipped so many.
  std::vector<std::uint64_t> Search(ByteView element, ListEnd from, std::uint64_t searched,
                                    std::uint64_t skipped, std::uint64_t count);

  void Push(ListEnd end, std::span<const Bytes> elements);
  // Returns up to `count` elements, the outermost first.
  std::vector<Bytes> Pop(ListEnd end, std::uint64_t count);
  void Insert(std::uint64_t place, ByteView element);
  void Set(std::uint64_t place, ByteView element);
  void Remove(std::vector<std::uint64_t> places);
  // Keeps only so many elements from this place on.
  void Trim(std::uint64_t first, std::uint64_t count);

 private:
  List(HomeSlot& slot, HomeKey& key) : slot_(&slot), key_(&key) {}

  HomeSlot* slot_;
  HomeKey* key_;
};

}  // namespace meridian::types
