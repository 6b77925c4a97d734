// A node runs one machine for each of its shards, and each is a member of the ring.
//
//     node 3, shard 0   member 3
//     node 3, shard 2   member 3 + 2 * 65536
//
// So a node with one shard is the member that has its own id.

#pragma once

#include <cstdint>

#include "base/ids.h"

namespace meridian {

inline constexpr unsigned kShardsMax = 16;
// A node with a higher id can have only one shard.
inline constexpr std::uint32_t kShardedNodeIdMax = UINT16_MAX;

constexpr NodeId MemberId(NodeId node, unsigned shard) {
  return {node.value + shard * (kShardedNodeIdMax + 1)};
}

// These two undo that, for a node that may have several shards.
constexpr NodeId NodeOfMember(NodeId member) {
  return {member.value & kShardedNodeIdMax};
}
constexpr unsigned ShardOfMember(NodeId member) {
  return member.value / (kShardedNodeIdMax + 1);
}

// A partition is in the same shard on all its nodes.
constexpr unsigned ShardOfPartition(PartitionId partition, unsigned shards) {
  return partition.value % shards;
}

}  // namespace meridian
