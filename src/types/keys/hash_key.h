// A key's hash: a map, each of whose fields is like a string (types/string.h).

#pragma once

#include "types/keys/collection_key.h"

namespace meridian::types {

class Hash : public CollectionOfType<Hash, Shape::kHash> {
 public:
  explicit Hash(const Collection& opened) : CollectionOfType(opened) {}

  // Returns whether the field is new.
  bool Set(ByteView field, ByteView value) {
    const bool is_new = !Find(field);
    key().Put(Kind::kMap, field, value, 0);
    return is_new;
  }

  Incremented Increase(ByteView field, std::int64_t by) {
    const std::optional<Item> held = Find(field);
    if (held && !IntegerIn(held->base())) return IncrementFailure::kNotAnInteger;
    const std::optional<std::int64_t> sum = held ? Sum(held->text(), by) : by;
    if (!sum) return IncrementFailure::kOverflow;
    if (held && held->ttl_ms != 0) return IncrementFailure::kHasOwnTtl;
    return key().Add(Kind::kMap, field, {by, *sum});
  }
};

}  // namespace meridian::types
