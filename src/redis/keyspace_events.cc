#include "redis/keyspace_events.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "redis/command_table.h"
#include "redis/subscriptions.h"

namespace meridian::redis {
namespace {

constexpr char kGenericEvents = 'g';
constexpr char kExpiredEvents = 'x';
constexpr char kNewKeyEvents = 'n';  // The letter A does not include these.

void NotifyOf(types::HomeKey& key, char event_class, ByteView event) {
  const types::HomeDatabaseInfo& info = key.database().info();
  const auto has = [&](char letter) { return info.keyspace_events.find(letter) != Bytes::npos; };
  if (event.empty() || (!has(event_class) && (event_class == kNewKeyEvents || !has('A')))) return;
  const auto tell = [&](const char* prefix, ByteView channel, ByteView payload) {
    const Bytes name = prefix + std::to_string(info.number) + "__:" + Bytes(channel);
    key.database().unit().effects.notifications.emplace_back(
        info.space,
        Encode(Question{Question::Kind::kTell, Topic::kChannel, {name, Bytes(payload)}}));
  };
  if (has('K')) tell("__keyspace@", key.name(), event);
  if (has('E')) tell("__keyevent@", event, key.name());
}

bool IsOfMovedKey(ByteView event) {
  return event.ends_with("_from");
}

bool IsOfDestination(ByteView event) {
  return event.ends_with("_to");
}

bool IsDestination(const types::KeyChange& change) {
  return std::ranges::any_of(change.events, IsOfDestination);
}

// A key that is replaced by a moved or copied one counts as new.
void NotifyOfBirth(types::HomeKey& key, const types::KeyChange& change) {
  if (change.had_expired) NotifyOf(key, kExpiredEvents, "expired");
  if (key.Exists() && (!change.existed || IsDestination(change)))
    NotifyOf(key, kNewKeyEvents, "new");
}

void NotifyOfChange(types::HomeKey& key, const types::KeyChange& change,
                    const RedisCommand* command) {
  const bool exists = key.Exists();
  const char own_class = crdt::TraitsOf(change.kind).event_class;
  for (const ByteView event : change.events) {
    NotifyOf(key, IsOfMovedKey(event) || IsOfDestination(event) ? kGenericEvents : own_class,
             event);
  }
  const bool has_own_event = change.events.empty() && change.has_new_contents && command != nullptr;
  if (has_own_event && (exists || !change.was_erased)) NotifyOf(key, own_class, EventOf(*command));
  if (exists && change.has_new_deadline) {
    NotifyOf(key, kGenericEvents, key.State().expires_in_ms == 0 ? "persist" : "expire");
  }
  if (!exists && change.existed && std::ranges::none_of(change.events, IsOfMovedKey)) {
    NotifyOf(key, kGenericEvents, "del");
  }
}

}  // namespace

// Nothing comes between the two events of a move, because listeners pair them.
void NoteKeyspaceEvents(types::HomeSlot& slot, const RedisCommand* command) {
  std::vector<std::pair<types::HomeKey*, types::KeyChange>> changes;
  for (types::HomeKey* const key : slot.TakeChangedKeys()) {
    const types::KeyChange& change = changes.emplace_back(key, key->TakeChange()).second;
    if (IsDestination(change)) NotifyOfBirth(*key, change);
  }
  for (const auto& [key, change] : changes) {
    if (!IsDestination(change)) NotifyOfBirth(*key, change);
    NotifyOfChange(*key, change, command);
  }
}

void NoteEventEvenIfUnchanged(types::Slot& slot, ByteView name, ByteView event) {
  types::HomeSlot* const home = slot.home();
  if (home == nullptr || home->database().info().keyspace_events.empty()) return;
  types::HomeKey& key = home->Open(name);
  if (key.Change(types::Watch::kIgnores)) key.Note(event);
}

}  // namespace meridian::redis
