// A sequential model of the Redis commands that the simulator sends.
//
//     RedisState state;
//     RunInModel({"INCR", "a"}, state)         ":1\r\n"
//     RunInModel({"SADD", "a", "m"}, state)    "-WRONGTYPE ..."
//
// It shares no rules with the product. Time does not pass in it: TTL replies 1 for any TTL, and the
// caller removes a key when it expires. Members and fields are listed in byte order, as Meridian
// lists them.

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "base/bytes.h"
#include "sim/world/redis_wire.h"

namespace meridian::sim {

// The only script that the model knows. It moves the first key's string to the second key, stores
// its argument in the first key, and returns the string.
inline constexpr ByteView kShiftScript =
    "local old = redis.pcall('GET', KEYS[1]) "
    "if type(old) == 'table' then return old end "
    "if old then redis.call('SET', KEYS[2], old) else redis.call('DEL', KEYS[2]) end "
    "redis.call('SET', KEYS[1], ARGV[1]) "
    "return old";

struct RedisValue {
  enum class Type : std::uint8_t { kNone, kString, kHash, kSet, kSortedSet };

  Type type = Type::kNone;
  Bytes text{};
  std::map<Bytes, Bytes>
      elements{};                  // The members of a set have empty values. Scores are integers.
  std::set<Bytes> timed_fields{};  // These have TTLs of their own, which outlast the run.
  bool has_ttl = false;
  std::int64_t short_ttl_ms = 0;  // This is its TTL as it was given, if it was a short one.

  friend auto operator<=>(const RedisValue&, const RedisValue&) = default;
};

// It holds only the keys that exist.
using RedisState = std::map<Bytes, RedisValue>;

// Returns the reply. Requires a command that the model knows, with one key, field or member.
Bytes RunInModel(const RedisWords& words, RedisState& state);

// Returns the TTL that the command gives in milliseconds, or 0. Only those run out during a run.
std::int64_t ShortTtlOf(const RedisWords& words);

// Returns a real reply as the model would give it, which differs only for TTL.
Bytes InModelTerms(const RedisWords& words, const Bytes& reply);

// Whether the reply is an error that the model never gives, so that it says nothing about the key.
bool IsRefusal(ByteView reply);

// Whether the command leaves every state unchanged.
bool IsReadOnly(const RedisWords& words);

std::string ToString(const RedisState& state);

}  // namespace meridian::sim
