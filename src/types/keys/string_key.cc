#include "types/keys/string_key.h"

#include <utility>

#include "types/keys/hyperloglog_key.h"

namespace meridian::types {

std::optional<Item> String::Read(OpenKey& key) {
  std::optional<Item> item = key.Find(Kind::kRegister, {});
  HyperLogLog::ShowAsString(key, item);
  return item;
}

// The string is read first, because that needs only its own rows.
std::optional<String> String::Open(Slot& slot, ByteView name) {
  OpenKey& key = slot.Open(name);
  std::optional<String> string(std::in_place, key);
  if (!string->item() && key.HasOnlyOther(Shape::kString)) string.reset();
  return string;
}

Incremented String::Increase(std::int64_t by, ByteView id) {
  const Item held = item_.value_or(Item{});
  if (item_ && !IntegerIn(held.text())) return IncrementFailure::kNotAnInteger;
  const std::optional<std::int64_t> before = Sum(held.base(), held.count.value_or(0));
  std::int64_t sum = 0;
  if (!before || __builtin_add_overflow(*before, by, &sum)) return IncrementFailure::kOverflow;
  return key_->Add(Kind::kRegister, {}, {by, sum, id});
}

}  // namespace meridian::types
