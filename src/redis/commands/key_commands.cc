// DEL, EXISTS, TTL, SCAN and their kin: keys, whatever they have.

#include <algorithm>

#include "redis/command_table.h"
#include "redis/jobs/scans.h"
#include "types/home/home_slot.h"
#include "types/keys/any_key.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kNoKey = -2;
constexpr std::int64_t kNoEnd = -1;

void DeleteKeys(Words words, Slot& slot, Reply& reply) {
  std::uint64_t deleted = 0;
  std::vector<ByteView> keys(words.begin() + 1, words.end());
  // A home's events follow the order of the words.
  if (slot.home() == nullptr) keys = types::Distinct(std::move(keys));
  for (const ByteView key : keys) {
    if (types::AnyKey(slot, key).Delete()) ++deleted;
  }
  reply.Count(deleted);
}

void CountNamedKeys(Words words, Slot& slot, Reply& reply) {
  const auto exists = [&](const Bytes& key) { return types::AnyKey(slot, key).Exists(); };
  reply.Integer(std::ranges::count_if(words.subspan(1), exists));
}

void TypeOfKey(Words words, Slot& slot, Reply& reply) {
  const types::KeyState state = types::AnyKey(slot, words[1]).State();
  reply.Simple(state.Exists() ? types::NameOf(state.shown) : "none");
}

// Replies with the key's deadline, as `from_ms` plus its TTL, rounded to the unit.
void ReplyWithEnd(types::AnyKey key, std::uint64_t from_ms, std::uint64_t unit_ms, Reply& reply) {
  const types::KeyState state = key.State();
  if (state.expires_in_ms == 0) return reply.Integer(state.Exists() ? kNoEnd : kNoKey);
  reply.Count((from_ms + state.expires_in_ms + unit_ms / 2) / unit_ms);
}

template <std::uint64_t kUnitMs>
void TimeLeft(Words words, Slot& slot, Reply& reply) {
  ReplyWithEnd({slot, words[1]}, 0, kUnitMs, reply);
}

// An instant is exact only by the clock of the node that says how much is left, so this never falls
// back.
template <std::uint64_t kUnitMs>
void TimeOfEnd(Words words, Slot& slot, Reply& reply) {
  ReplyWithEnd({slot, words[1]}, slot.now_ms(), kUnitMs, reply);
}

// The next four handlers are for homes. Elsewhere their commands are jobs.
void CountKeysOfHome(Words, Slot& slot, Reply& reply) {
  reply.Count(slot.home()->database().Count().keys);
}

void ScanKeysOfHome(Words words, Slot& slot, Reply& reply) {
  const ScanOptions options = ScanOptionsOf(words, std::nullopt);
  if (!options.error.empty()) return reply.Error(options.error);
  const types::HomeKeyPage page =
      slot.home()->ScanKeys(options.cursor, static_cast<std::uint64_t>(options.count));
  std::vector<Bytes> names;
  for (types::HomeKey* const key : page.keys) {
    const bool has_type = options.type.empty() || types::NameOf(key->State().shown) == options.type;
    if (has_type && Matches(options.pattern, key->name())) names.push_back(key->name());
  }
  ReplyWithPage(reply, page.cursor, names);
}

void MatchKeysOfHome(Words words, Slot& slot, Reply& reply) {
  std::vector<ByteView> names;
  types::HomeKeyPage page;
  do {
    page = slot.home()->ScanKeys(page.cursor, UINT32_MAX);
    for (const types::HomeKey* const key : page.keys) {
      if (Matches(words[1], key->name())) names.emplace_back(key->name());
    }
  } while (page.cursor != 0 && !slot.IsSpoiled());
  reply.Array(names.size());
  for (const ByteView name : names) reply.Text(name);
}

void DrawKeyOfHome(Words, Slot& slot, Reply& reply) {
  const types::HomeKey* const key = slot.home()->DrawKey();
  key == nullptr ? reply.Null() : reply.Text(key->name());
}

constexpr ByteView kObserved = "a concurrent write in another region survives";

constexpr RedisCommand kKeyCommands[] = {
    {"dbsize",
     1,
     Use::kAllKeys,
     0,
     0,
     0,
     {CountKeys, CountKeysOfHome},
     "server",
     "Returns the number of keys.",
     "see Listing and counting keys",
     kCoversOwnSlots},
    {"del", -2, Use::kWrites, 1, -1, 1, DeleteKeys, "generic", "Deletes one or more keys.",
     kObserved, kDeletesItems | kSplitsBySlot},
    {"exists", -2, Use::kReads, 1, -1, 1, CountNamedKeys, "generic",
     "Determines whether one or more keys exist.", "", kMayFallBack | kSplitsBySlot},
    {"expiretime", 2, Use::kReads, 1, 1, 1, TimeOfEnd<1000>, "generic",
     "Returns the expiration time of a key as a Unix timestamp.", "", kOneStep},
    {"keys",
     2,
     Use::kAllKeys,
     0,
     0,
     0,
     {KeysMatching, MatchKeysOfHome},
     "generic",
     "Returns all key names that match a pattern.",
     "up to 64 MiB",
     kListsAllKeys | kCoversOwnSlots},
    {"pexpiretime", 2, Use::kReads, 1, 1, 1, TimeOfEnd<1>, "generic",
     "Returns the expiration time of a key as a Unix milliseconds timestamp.", "", kOneStep},
    {"pttl", 2, Use::kReads, 1, 1, 1, TimeLeft<1>, "generic",
     "Returns the expiration time in milliseconds of a key.", "", kMayFallBack},
    {"randomkey",
     1,
     Use::kAllKeys,
     0,
     0,
     0,
     {RandomKey, DrawKeyOfHome},
     "generic",
     "Returns a random key name.",
     "not all keys are equally likely"},
    {"scan",
     -2,
     Use::kAllKeys,
     0,
     0,
     0,
     {ScanKeys, ScanKeysOfHome},
     "generic",
     "Iterates over the key names in the database.",
     "a cursor works on any node of the region",
     kCoversOwnSlots},
    {"touch", -2, Use::kReads, 1, -1, 1, CountNamedKeys, "generic",
     "Returns the number of existing keys out of those specified.", "access times are not recorded",
     kMayFallBack | kSplitsBySlot},
    {"ttl", 2, Use::kReads, 1, 1, 1, TimeLeft<1000>, "generic",
     "Returns the expiration time in seconds of a key.", "", kMayFallBack},
    {"type", 2, Use::kReads, 1, 1, 1, TypeOfKey, "generic",
     "Determines the type of value stored at a key.",
     "a key created concurrently with two types keeps both, and reports the later one",
     kMayFallBack},
    {"unlink", -2, Use::kWrites, 1, -1, 1, DeleteKeys, "generic", "Deletes one or more keys.",
     kObserved, kDeletesItems | kSplitsBySlot},
};

}  // namespace

std::span<const RedisCommand> KeyCommands() {
  return kKeyCommands;
}

}  // namespace meridian::redis
