// Whether requests at local_quorum would succeed now: what /ready says.
//
//     N = 3, us-east-2 and us-east-3 are dead  ->  kUnavailable, "256 of 256 partitions lack ..."
//
// Only primaries count. A write could be kept by stand-ins, but a read cannot do with them: a
// stand-in knows nothing of the rows of which it keeps no hint (docs/adr/0007-stand-ins.md).

#pragma once

#include <functional>
#include <vector>

#include "api/answer.h"
#include "topology/ring.h"

namespace meridian::local {

// Whether a node answers requests about a partition, as far as this process knows.
using ServesPartition = std::function<bool(NodeId, crdt::PartitionKey)>;

std::size_t CountWithoutQuorum(const topology::Ring& ring,
                               const std::vector<crdt::PartitionKey>& partitions,
                               const ServesPartition& serves);

// kOk, or kUnavailable with how many of the partitions lack a quorum, and because of whom.
api::ClientAnswer QuorumHealth(const topology::Ring& ring,
                               const std::vector<crdt::PartitionKey>& partitions,
                               const ServesPartition& serves);

}  // namespace meridian::local
