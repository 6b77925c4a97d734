// Checks that all regions give the same Redis replies for every key once the system is at rest.
//
//     region 1: TYPE {all}a -> hash      region 2: TYPE {all}a -> set       "regions disagree"
//
// The rest checker compares stored rows. This one compares what clients see of them, which matters
// for keys that regions wrote concurrently, with different types and TTLs.

#pragma once

#include <vector>

#include "base/bytes.h"
#include "sim/checkers/violations.h"
#include "sim/world/redis_wire.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// Returns commands that show the type, the value and the TTL of a key.
std::vector<RedisWords> ReadsOfKey(const Bytes& key);

// Requires a cluster at rest, and lets it run. A refused or unanswered read is a violation too.
void CheckRedisRepliesAgree(SimCluster& cluster, const std::vector<Bytes>& keys,
                            Violations& violations);

}  // namespace meridian::sim
