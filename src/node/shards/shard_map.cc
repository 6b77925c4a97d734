#include "node/shards/shard_map.h"

#include <algorithm>

#include "base/hash.h"

namespace meridian::node {

ShardMap::ShardMap(const topology::Ring& ring, unsigned started_shards)
    : partition_bits_(ring.topology().partition_bits) {
  // A node that comes or goes while the number changes has only the shards of its own topology.
  const NodeId node{ring.self().number};
  while (running_shards_ < ring.running_shards() &&
         ring.TopologyWith(ring.Process(MemberId(node, running_shards_))) != nullptr)
    ++running_shards_;
  serving_shards_ = std::min(ring.serving_shards(), running_shards_);
  started_shards_ = std::max(started_shards, running_shards_);
  const topology::Topology& topology = ring.topology();
  for (const topology::Namespace& space : topology.namespaces) {
    Space& entry = spaces_[space.name] = {space.id, std::nullopt};
    if (topology.HomeOf(space) != nullptr) entry.home = topology.PartitionOfHome(space.placement);
  }
  for (const topology::Placement& placement : topology.placements) {
    if (placement.IsHome()) homes_[placement.name] = topology.PartitionOfHome(placement.id);
  }
}

unsigned ShardMap::ShardOf(const std::string& space, ByteView key) const {
  const auto found = spaces_.find(space);
  if (found == spaces_.end()) return 0;
  const auto& [id, home] = found->second;
  return ShardOf(home ? *home : PartitionOf(TokenOf(id, key), partition_bits_));
}

unsigned ShardMap::ShardOfHome(const std::string& placement) const {
  const auto found = homes_.find(placement);
  return found == homes_.end() ? 0 : ShardOf(found->second);
}

}  // namespace meridian::node
