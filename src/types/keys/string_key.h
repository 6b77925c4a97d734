// A key's string: a register and a counter that are read as one value (types/string.h).

#pragma once

#include <utility>

#include "types/slot.h"

namespace meridian::types {

class String {
 public:
  explicit String(OpenKey& key) : key_(&key), item_(Read(key)) {}
  // Returns nothing if the key holds only another type.
  static std::optional<String> Open(Slot& slot, ByteView name);
  // These two do not mind what else the key holds. The second reads nothing, and deletes all that.
  static std::optional<Item> Read(Slot& slot, ByteView name) { return Read(slot.Open(name)); }
  static void Set(Slot& slot, ByteView name, ByteView value, std::uint64_t ttl_ms) {
    slot.Open(name).Replace(value, ttl_ms);
  }

  static std::optional<Item> Read(OpenKey& key);

  // These two show the string as it was opened, until it is written. A missing one has no text.
  const std::optional<Item>& item() const { return item_; }
  ByteView text() const { return item_ ? item_->text() : ByteView(); }

  // Sets the value, and keeps the TTL.
  void Edit(ByteView value) { key_->Replace(value, key_->State().expires_in_ms); }
  Incremented Increase(std::int64_t by, ByteView id);
  void IncreaseTo(ByteView sum) { key_->AddUpTo(Kind::kRegister, {}, sum); }

 private:
  OpenKey* key_;
  std::optional<Item> item_;
};

}  // namespace meridian::types
