// What hashes, sets and sorted sets have in common: entries that have names.

#pragma once

#include <algorithm>

#include "types/slot.h"

namespace meridian::types {

// Entries that were chosen by chance. An entry that was drawn several times is held once.
struct Sample {
  std::vector<Item> entries{};
  std::vector<std::size_t> order{};  // These are places in `entries`.
};

class Collection {
 public:
  // Returns nothing if the key holds only another type.
  static std::optional<Collection> Open(Slot& slot, ByteView name, Shape shape);

  std::uint64_t Size() { return key().SizeOf(kind_); }
  std::optional<Item> Find(ByteView name) { return key().Find(kind_, name); }
  // Returns the entries in the order of their names.
  std::vector<Item> ReadAll() { return key().ReadAll(kind_); }
  // Draws up to `count` distinct entries, or if that is negative, so many with repeats.
  Sample Draw(std::int64_t count);

  // Returns how many were there. A name that is given twice counts once.
  std::uint64_t Remove(std::vector<Bytes> names);

 protected:
  Collection(Slot& slot, OpenKey& key, Kind kind) : slot_(&slot), key_(&key), kind_(kind) {}

  Slot& slot() const { return *slot_; }
  OpenKey& key() const { return *key_; }

 private:
  Slot* slot_;
  OpenKey* key_;
  Kind kind_;
};

// The base of a type's own class.
template <class Type, Shape kShape>
class CollectionOfType : public Collection {
 public:
  // Returns nothing if the key holds only another type.
  static std::optional<Type> Open(Slot& slot, ByteView name) {
    const std::optional<Collection> opened = Collection::Open(slot, name, kShape);
    return opened ? std::optional(Type(*opened)) : std::nullopt;
  }
  // Deletes whatever the key holds.
  static Type Create(Slot& slot, ByteView name) {
    OpenKey& key = slot.Open(name);
    key.Erase();
    return Type(CollectionOfType(slot, key));
  }

 private:
  friend Type;
  explicit CollectionOfType(const Collection& opened) : Collection(opened) {}
  CollectionOfType(Slot& slot, OpenKey& key) : Collection(slot, key, KindOf(kShape)) {}
};

// Returns the names in ascending order, each of them once.
template <class Name>
std::vector<Name> Distinct(std::vector<Name> names) {
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return names;
}

}  // namespace meridian::types
