// What the clients of a home sent and what they were told.
//
//     #7 RPUSH g2:q e5 ~e6 -> :2
//     #9 BLPOP g2:q g2:r 0 -> *2 $4 g2:q $2 e5
//
// All keys of an operation belong to one group, which its `tag` names. They have no hash tag, so
// they lie in different slots. Each element of a queue is pushed once, and its name begins with `e`
// or `~e`. A word that begins with `~` is longer on the wire (home_wire.h).

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/checkers/redis_history.h"

namespace meridian::sim {

enum class HomeTopic : std::uint8_t {
  kValues,    // Two keys of any type get transactions, scripts, WATCH and short TTLs.
  kQueues,    // Two lists, a sorted set and a stream lose elements only to pops.
  kBulk,      // Large collections are in a database of their own, which is flushed at times.
  kCounter,   // One key is incremented throughout the run.
  kMessages,  // A message is published, whose payload is the id of its operation.
};

struct HomeOp : RedisOp {
  bool WritesInHome() const;
  // Returns the elements of queues that it pushes.
  std::vector<Bytes> Pushed() const;
  // Returns the elements of queues in its replies.
  std::vector<Bytes> Shown() const;
  // Whether it is a pop, which the home undoes unless it is told of its delivery.
  bool IsPop() const;
  // Returns the keys for which it waits without a timeout, if it does.
  std::vector<Bytes> AwaitedForEver() const;

  HomeTopic topic = HomeTopic::kValues;
  ProcessId node{};
  std::uint64_t start = 0;  // This is the start of the node that took it.
  std::size_t connection = 0;
  // This is the id of the WATCH of a transaction. One that was aborted is done, and has no replies.
  std::optional<std::size_t> watch{};
  bool is_final = false;  // It reads its whole group at rest.
};

// The operations are in the order of their invocations, and an id is an index.
using HomeHistory = std::vector<HomeOp>;

inline constexpr ByteView kHomeChannel = "news";

}  // namespace meridian::sim
