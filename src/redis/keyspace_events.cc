#include "redis/keyspace_events.h"

#include <algorithm>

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
    key.database().unit().effects.notifications.push_back(
        Encode(Question{Question::Kind::kTell, Topic::kChannel, {name, Bytes(payload)}}));
  };
  if (has('K')) tell("__keyspace@", key.name(), event);
  if (has('E')) tell("__keyevent@", event, key.name());
}

bool IsOfMovedKey(ByteView event) {
  return event.ends_with("_from");
}

void NotifyOfChange(types::HomeKey& key, const RedisCommand* command) {
  const types::KeyChange change = key.TakeChange();
  const bool exists = key.Exists();
  const char own_class = crdt::TraitsOf(change.kind).event_class;
  if (change.had_expired) NotifyOf(key, kExpiredEvents, "expired");
  if (exists && !change.existed) NotifyOf(key, kNewKeyEvents, "new");
  for (const ByteView event : change.events) {
    NotifyOf(key, IsOfMovedKey(event) || event.ends_with("_to") ? kGenericEvents : own_class,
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

void NoteKeyspaceEvents(types::HomeSlot& slot, const RedisCommand* command) {
  for (types::HomeKey* const key : slot.TakeChangedKeys()) NotifyOfChange(*key, command);
}

}  // namespace meridian::redis
