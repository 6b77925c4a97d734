#include "types/keys/any_key.h"

#include <algorithm>

#include "types/home/home_key.h"
#include "types/key_view.h"
#include "types/keys/string_key.h"

namespace meridian::types {

// A key that has expired may still have rows to delete, for another region may have lengthened its
// TTL.
bool AnyKey::Delete() {
  const bool existed = key_->Exists();
  key_->Erase();
  return existed;
}

bool AnyKey::Expire(std::uint64_t ttl_ms, EndRule rule) {
  bool is_taken = false;
  for (const Kind kind : State().kinds) is_taken = key_->Expire(kind, ttl_ms, rule) || is_taken;
  return is_taken;
}

bool AnyKey::ExpireNow(EndRule rule) {
  const KeyState state = State();
  const crdt::NewEnd passed{crdt::kLongAgo, rule};
  if (!state.Exists() || !passed.Follows(DeadlineAfter(now_ms_, state.expires_in_ms))) return false;
  key_->Erase();
  return true;
}

void AnyKey::Note(ByteView event) {
  if (HomeKey* const home = key_->home()) home->Note(event);
}

AnyKey::Copied AnyKey::MoveTo(AnyKey other) {
  if (key_->home() != nullptr && Exists()) {
    other.key_->home()->MoveFrom(*key_->home());
    return Copied::kDone;
  }
  const Copied copied = CopyTo(other);
  if (copied == Copied::kDone) Delete();
  return copied;
}

AnyKey::Copied AnyKey::CopyTo(AnyKey other) {
  if (key_->home() != nullptr) {
    if (!Exists()) return Copied::kNoKey;
    other.key_->home()->CopyFrom(*key_->home());
    return Copied::kDone;
  }
  const KeyState state = State();
  const auto is_other = [&](Kind kind) { return ShapeOf(kind) != state.shown; };
  if (std::ranges::any_of(state.kinds, is_other)) return Copied::kSeveralTypes;
  // A string that consists of entries is copied as those, so the copy merges as its source does.
  const Kind kind = state.kinds.size() == 1 ? state.kinds.front() : KindOf(state.shown);
  if (!crdt::IsCollection(kind)) {
    const std::optional<Item> string = String::Read(*key_);
    if (string) other.key_->Replace(string->text(), state.expires_in_ms);
    return string ? Copied::kDone : Copied::kNoKey;
  }
  const std::vector<Item> entries = key_->ReadAll(kind);
  if (entries.empty()) return Copied::kNoKey;
  other.key_->Erase();
  for (const Item& entry : entries) other.key_->Put(kind, entry.name, entry.text(), entry.ttl_ms);
  other.key_->Expire(kind, state.expires_in_ms,
                     state.expires_in_ms == 0 ? EndRule::kIfSome : EndRule::kAlways);
  return Copied::kDone;
}

}  // namespace meridian::types
