// Draws the commands of the Redis workload.
//
//     mix.Draw("r1-0")      {"HINCRBY", "{r1-0}a", "n", "17"}
//
// A key is used as one type until it is deleted, so that most commands succeed. The others are
// meant for another type, and get WRONGTYPE or change the key's type. Values are unique, so that a
// reply shows which write it has seen. TTLs outlast every run, including its clock jumps, unless
// short ones are asked for.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "base/random.h"
#include "sim/world/redis_wire.h"

namespace meridian::sim {

class RedisMix {
 public:
  explicit RedisMix(Random random);

  // Returns a command on one or both keys of the tag.
  RedisWords Draw(const Bytes& tag);
  // The same, but many commands give a short TTL that their key has not had before.
  RedisWords DrawWithShortTtls(const Bytes& tag);

 private:
  ByteView DrawPattern(const Bytes& key);
  Bytes Expand(const Bytes& word, const Bytes& key, const Bytes& other_key);

  Random random_;
  std::map<Bytes, std::size_t> families_;  // Each key has a family of commands that suits it.
  std::set<std::pair<Bytes, std::uint64_t>> short_ttls_;
  std::uint64_t last_value_ = 0;
};

}  // namespace meridian::sim
