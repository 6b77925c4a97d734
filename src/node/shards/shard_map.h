// Says which shard of a node serves a key, by one view. It is a plain value, so any thread may have
// a copy.
//
// Any shard can serve any request, by forwarding it. So an outdated map costs only time.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "api/command.h"
#include "topology/ring.h"

namespace meridian::node {

class ShardMap {
 public:
  ShardMap() = default;
  // Requires the ring of a node's first shard. The process has started so many shards before.
  explicit ShardMap(const topology::Ring& ring, unsigned started_shards = 1);

  // These are as in topology::Ring, but for this node.
  unsigned serving_shards() const { return serving_shards_; }
  unsigned running_shards() const { return running_shards_; }
  // This includes those that have left the ring since the process began.
  unsigned started_shards() const { return started_shards_; }

  // These return 0 for a name that the topology lacks, and that shard refuses the request.
  unsigned ShardOf(const std::string& space, ByteView key) const;
  unsigned ShardOfHome(const std::string& placement) const;
  unsigned ShardOf(PartitionId partition) const {
    return ShardOfPartition(partition, serving_shards_);
  }

 private:
  struct Space {
    NamespaceId id;
    std::optional<PartitionId> home;
  };

  unsigned serving_shards_ = 1;
  unsigned running_shards_ = 1;
  unsigned started_shards_ = 1;
  unsigned partition_bits_ = 0;
  std::map<std::string, Space> spaces_;
  std::map<std::string, PartitionId> homes_;
};

}  // namespace meridian::node
