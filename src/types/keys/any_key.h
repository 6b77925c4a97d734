// What can be done to a key of any type.

#pragma once

#include "types/slot.h"

namespace meridian::types {

class AnyKey {
 public:
  enum class Copied : std::uint8_t { kDone, kNoKey, kSeveralTypes };

  AnyKey(Slot& slot, ByteView name) : key_(&slot.Open(name)), now_ms_(slot.now_ms()) {}
  AnyKey(OpenKey& key, std::uint64_t now_ms) : key_(&key), now_ms_(now_ms) {}

  bool Exists() { return key_->Exists(); }
  KeyState State() { return key_->State(); }

  // Returns whether the key was there.
  bool Delete();
  // Gives each of the key's kinds this TTL, or none for 0. Returns whether any has taken it.
  bool Expire(std::uint64_t ttl_ms, EndRule rule);
  // A deadline that has passed deletes the key. Returns whether the rule has allowed that.
  bool ExpireNow(EndRule rule);
  // Replaces what another key holds by this one's contents and TTL.
  Copied CopyTo(AnyKey other);
  // The same, but this key is deleted.
  Copied MoveTo(AnyKey other);
  // Names the keyspace event of the last change. Only homes have events.
  void Note(ByteView event);

 private:
  OpenKey* key_;
  std::uint64_t now_ms_;
};

}  // namespace meridian::types
