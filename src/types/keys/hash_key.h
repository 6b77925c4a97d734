// A key's hash: a map, each of whose fields is like a string (types/string.h).

#pragma once

#include "types/keys/collection_key.h"

namespace meridian::types {

class Hash : public CollectionOfType<Hash, Shape::kHash> {
 public:
  explicit Hash(const Collection& opened) : CollectionOfType(opened) {}

  // Returns whether the field is new.
  bool Set(ByteView field, ByteView value, std::uint64_t ttl_ms = 0) {
    const bool is_new = !Find(field);
    key().Put(Kind::kMap, field, value, ttl_ms);
    return is_new;
  }

  // Sets the value, and keeps the field's own TTL.
  void Edit(ByteView field, ByteView value) {
    key().Put(Kind::kMap, field, value, Find(field).value_or(Item{}).ttl_ms);
  }

  // Requires that the field is there.
  void Expire(ByteView field, std::uint64_t ttl_ms) {
    key().ExpireField(Kind::kMap, field, ttl_ms);
  }

  // Both keep the field's own TTL.
  void IncreaseTo(ByteView field, ByteView sum) { key().AddUpTo(Kind::kMap, field, sum); }
  Incremented Increase(ByteView field, std::int64_t by) {
    const std::optional<Item> held = Find(field);
    if (held && !IntegerIn(held->text())) return IncrementFailure::kNotAnInteger;
    const std::optional<std::int64_t> sum = held ? Sum(held->text(), by) : by;
    if (!sum) return IncrementFailure::kOverflow;
    if (!held || held->ttl_ms == 0) return key().Add(Kind::kMap, field, {by, *sum});
    IncreaseTo(field, std::to_string(*sum));
    return *sum;
  }
};

}  // namespace meridian::types
