// DEL, EXISTS, TTL, SCAN and their kin: keys, whatever they have.

#include <algorithm>
#include <utility>

#include "redis/command_table.h"
#include "redis/deleting.h"
#include "redis/lookups.h"
#include "redis/scanning.h"

namespace meridian::redis {
namespace {

constexpr std::int64_t kNoKey = -2;
constexpr std::int64_t kNoEnd = -1;

std::vector<Bytes> NamedKeys(const Call& call) {
  return {call.words.begin() + 1, call.words.end()};
}

std::int64_t CountExisting(const std::vector<KeyState>& states) {
  return std::ranges::count_if(states, &KeyState::Exists);
}

void DeleteKeys(Call& call) {
  DeleteAll(call, NamedKeys(call),
            [](Call& done, std::int64_t count) { done.reply.Integer(count); });
}

void CountNamedKeys(Call& call) {
  LookAt(call, NamedKeys(call), [](Call& looked, const std::vector<KeyState>& states) {
    looked.reply.Integer(CountExisting(states));
  });
}

void TypeOfKey(Call& call) {
  LookAt(call, NamedKeys(call), [](Call& looked, const std::vector<KeyState>& states) {
    const KeyState& key = states[0];
    looked.reply.Simple(key.Exists() ? types::NameOf(key.shown) : "none");
  });
}

// How `of` tells an end that comes in so many milliseconds.
void ReplyWithEnd(Call& call, std::int64_t (*of)(const Call&, std::uint64_t)) {
  LookAt(call, NamedKeys(call), [of](Call& looked, const std::vector<KeyState>& states) {
    const std::uint64_t left = states[0].expires_in_ms;
    looked.reply.Integer(!states[0].Exists() ? kNoKey : left == 0 ? kNoEnd : of(looked, left));
  });
}

std::int64_t Rounded(std::uint64_t ms) {
  return static_cast<std::int64_t>((ms + 500) / 1000);
}

void SecondsLeft(Call& call) {
  ReplyWithEnd(call, [](const Call&, std::uint64_t left) { return Rounded(left); });
}
void MillisecondsLeft(Call& call) {
  ReplyWithEnd(call,
               [](const Call&, std::uint64_t left) { return static_cast<std::int64_t>(left); });
}
// At the node whose clock says how much is left, so that the instant is exact.
void EndInSeconds(Call& call) {
  if (SendInOrder(call)) return;
  ReplyWithEnd(call, [](const Call& looked, std::uint64_t left) {
    return Rounded(EpochMilliseconds(looked.now.wall) + left);
  });
}
void EndInMilliseconds(Call& call) {
  if (SendInOrder(call)) return;
  ReplyWithEnd(call, [](const Call& looked, std::uint64_t left) {
    return static_cast<std::int64_t>(EpochMilliseconds(looked.now.wall) + left);
  });
}

constexpr ByteView kObserved = "a concurrent write in another region survives";

constexpr RedisCommand kKeyCommands[] = {
    {"dbsize", 1, Use::kAllKeys, 0, 0, 0, CountKeys, "server", "Returns the number of keys.",
     "see Listing and counting keys"},
    {"del", -2, Use::kWrites, 1, -1, 1, DeleteKeys, "generic", "Deletes one or more keys.",
     kObserved, kSplitsBySlot},
    {"exists", -2, Use::kReads, 1, -1, 1, CountNamedKeys, "generic",
     "Determines whether one or more keys exist.", "", kMayFallBack | kSplitsBySlot},
    {"expiretime", 2, Use::kReads, 1, 1, 1, EndInSeconds, "generic",
     "Returns the expiration time of a key as a Unix timestamp.", "", kMayFallBack},
    {"keys", 2, Use::kAllKeys, 0, 0, 0, KeysMatching, "generic",
     "Returns all key names that match a pattern.", "up to 64 MiB of names"},
    {"pexpiretime", 2, Use::kReads, 1, 1, 1, EndInMilliseconds, "generic",
     "Returns the expiration time of a key as a Unix milliseconds timestamp.", "", kMayFallBack},
    {"pttl", 2, Use::kReads, 1, 1, 1, MillisecondsLeft, "generic",
     "Returns the expiration time in milliseconds of a key.", "", kMayFallBack},
    {"randomkey", 1, Use::kAllKeys, 0, 0, 0, AnyKey, "generic", "Returns a random key name.",
     "not all keys are equally likely"},
    {"scan", -2, Use::kAllKeys, 0, 0, 0, ScanKeys, "generic",
     "Iterates over the key names in the database.", "a cursor works on any node of the region"},
    {"touch", -2, Use::kReads, 1, -1, 1, CountNamedKeys, "generic",
     "Returns the number of existing keys out of those specified.", "access times are not recorded",
     kMayFallBack | kSplitsBySlot},
    {"ttl", 2, Use::kReads, 1, 1, 1, SecondsLeft, "generic",
     "Returns the expiration time in seconds of a key.", "", kMayFallBack},
    {"type", 2, Use::kReads, 1, 1, 1, TypeOfKey, "generic",
     "Determines the type of value stored at a key.",
     "a key created concurrently with two types keeps both, and reports the later one",
     kMayFallBack},
    {"unlink", -2, Use::kWrites, 1, -1, 1, DeleteKeys, "generic", "Deletes one or more keys.",
     kObserved, kSplitsBySlot},
};

}  // namespace

std::span<const RedisCommand> KeyCommands() {
  return kKeyCommands;
}

}  // namespace meridian::redis
