// What Redis clients sent and what they were told.
//
//     #3 INCR {r1-0}a -> :4
//     #4 MULTI GET {r1-0}a, DEL {r1-0}b -> unknown (-ERR perhaps done: ...)
//
// An operation is one command or one transaction. All its keys have the same hash tag.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/time.h"
#include "sim/world/redis_wire.h"

namespace meridian::sim {

enum class RedisOutcome : std::uint8_t {
  kUnknown,  // It may take effect at any later time, or never.
  kDone,
  kRefused,  // It wrote nothing, and its reply says nothing about the keys.
};

struct RedisOp {
  // Classifies the reply to the command, or to the transaction's EXEC.
  void Record(Instant now, const Bytes& reply);
  bool Writes() const;

  std::size_t id = 0;        // This is its index in the history.
  std::size_t pipeline = 0;  // This is the id of the first operation that was sent with it.
  Bytes tag;
  std::vector<RedisWords> commands;
  bool is_transaction = false;
  Instant invoked;
  Instant ended = kNever;
  RedisOutcome outcome = RedisOutcome::kUnknown;
  std::vector<Bytes> replies;  // If it is done, each command has one, in the model's terms.
  Bytes error;
};

struct RedisTag {
  std::optional<RegionId> region;  // Only this region uses the tag. Without one, all regions do.
  Instant first_fallback = kNever;
};

struct RedisHistory {
  bool is_linearizable = false;  // No command may fall back.
  std::map<Bytes, RedisTag> tags;
  std::vector<RedisOp> ops;  // They are in the order of their invocations.
};

// Returns the two keys that clients use with this tag.
std::vector<Bytes> KeysOfTag(const Bytes& tag);

std::string ToString(const RedisOp& op);

}  // namespace meridian::sim
