// The table of concurrent pairs (docs/guarantees.md): what two regions come to when each runs one
// command on a key without having heard of the other's.
//
//     setup    HSET k a 1, EXPIRE k in 5 years
//     pair     DEL k   |   HSET k b 2
//     outcome  b = 2, for 5 years
//
// TTLs are whole years, so that no clock of a run confuses them.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "base/capability.h"
#include "sim/checkers/violations.h"
#include "sim/world/redis_wire.h"

namespace meridian::sim {

// Commands are separated by commas. $k is the key, and $3y a TTL.
struct ConcurrentPair {
  ByteView setup;
  ByteView first;
  ByteView second;
  ByteView outcome;                   // This is what DescribeKey returns afterwards.
  std::optional<Capability> needs{};  // An earlier format has another outcome.
};

std::span<const ConcurrentPair> ConcurrentPairs();
std::vector<RedisWords> CommandsOf(ByteView text, const Bytes& key);

// Puts the replies to ReadsOfKey (redis_rest_checker.h) into words: "hash b 2, 5y", or "none".
std::string DescribeKey(std::span<const Bytes> replies);

// One race on a fresh key. Each side reads the key in the transaction of its commands.
struct PairRace {
  const ConcurrentPair* pair = nullptr;
  Bytes key;
  std::string set_up{};               // This is the key after the setup.
  std::vector<std::string> before{};  // This is the key before each side that has been done.

  bool WasConcurrent() const { return before == std::vector{set_up, set_up}; }
};

// `outcome` describes the key at rest.
void CheckPair(const PairRace& race, const std::string& outcome, Violations& violations);

}  // namespace meridian::sim
