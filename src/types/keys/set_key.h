// A key's set.

#pragma once

#include "types/keys/collection_key.h"

namespace meridian::types {

enum class SetOperation : std::uint8_t { kUnion, kIntersection, kDifference };

class Set : public CollectionOfType<Set, Shape::kSet> {
 public:
  enum class Failure : std::uint8_t { kWrongType, kTooLarge };
  // The members ascend, and are valid until the slot combines sets again.
  using Combined = std::variant<std::span<const Bytes>, Failure>;

  // Reads the sets whole, one after the other.
  static Combined Combine(Slot& slot, SetOperation operation, std::span<const Bytes> names);

  explicit Set(const Collection& opened) : CollectionOfType(opened) {}

  // A member that is there is written too, so it stays if another region removes it meanwhile.
  void Add(ByteView member) { key().Put(Kind::kSet, member, {}, 0); }
};

}  // namespace meridian::types
