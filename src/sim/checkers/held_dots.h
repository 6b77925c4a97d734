// What regions hold by quorum, read from their nodes as they are, for checkers.
//
//     const auto then = HeldBy(cluster, {1});
//     ...
//     LackIn(*HeldBy(cluster, {2}), *then)    "partition 3 of placement 1 lacks [1.2#7: 5-9]", or
//                                             nothing
//
// Nothing can be said of a region while one of its nodes is down, is being changed or is being
// filled, nor when one was ever given another disk.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/world/sim_cluster.h"

namespace meridian::sim {

using HeldDots = std::map<crdt::PartitionKey, crdt::SeenVector>;

// By a quorum of the primaries of each partition.
std::optional<HeldDots> HeldBy(const SimCluster& cluster, RegionId region);

// The first partition of which not all that is wanted is held, in words. Partitions that `held`
// does not have are left out.
std::optional<std::string> LackIn(const HeldDots& held, const HeldDots& wanted);

}  // namespace meridian::sim
