// Checks that the Redis commands on each of a region's own hash tags are linearizable.
//
//     INCR a -> 1       INCR a -> 1                      no order explains this
//     SET a x -> OK     GET a -> nil, sent afterwards    nor this
//
// Operations of one pipeline must also take effect in the order in which they were sent, except for
// those with an unknown outcome. A refused operation must have no effect. A fallback voids the
// guarantee, so a tag is judged only up to its first one.
//
// The end of a short TTL is one more operation in the order. It takes place that long after some
// instant of the command that gave the TTL, and removes the key if that still has this TTL. No two
// short TTLs of a key may be equal.

#pragma once

#include <cstddef>

#include "base/ids.h"
#include "sim/checkers/redis_history.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

struct RedisCoverage {
  std::size_t sent = 0;       // Operations on tags that only one region uses.
  std::size_t judged = 0;     // Those whose replies were compared with the model.
  std::size_t expiries = 0;   // Short TTLs whose end was among them.
  std::size_t histories = 0;  // Tags that were searched.
  std::size_t undecided = 0;  // Those for which the search gave up.
  std::size_t strict_refusals = 0;
};

class RedisChecker {
 public:
  // The history must outlive this object.
  explicit RedisChecker(const RedisHistory& history) : history_(history) {}

  // Judges all tags that only this region uses.
  void Check(RegionId region, Violations& violations);

  RedisCoverage Coverage() const;

 private:
  void CheckTag(const Bytes& tag, Instant until, Violations& violations);

  const RedisHistory& history_;
  RedisCoverage coverage_;
};

// Checks the refusals of `merge: strict` in all regions. If `is_strict`, no command that promises
// one winner has run, and nothing that such a command would have written was ever read. No other
// command is refused for that reason. Returns how many operations were.
std::size_t CheckStrictRefusals(const RedisHistory& history, bool is_strict,
                                Violations& violations);

}  // namespace meridian::sim
