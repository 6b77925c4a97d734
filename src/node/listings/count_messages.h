// How a node asks another for its counts of keys.
//
//     Forward{request: 00 CountQuestion}  ─>  Forwarded{answer: one value, the ReplicaCounts}
//
// No command has the version 0. Earlier releases therefore answer that the request is bad, as they
// do for any that they do not serve, and neither log nor count it.

#pragma once

#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "local/replica/key_index.h"

namespace meridian::node {

struct CountQuestion {
  static constexpr std::uint8_t kVersion = 0;

  std::vector<NamespaceId> spaces;
  std::vector<crdt::PartitionKey> partitions;
  bool with_seen = false;  // The answer is to be durable, and to say what it includes.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(spaces, partitions, with_seen);
  }
};

// An answer leaves out the partitions that its sender may not be read from.
struct ReplicaCount {
  crdt::PartitionKey partition;
  local::PartitionKeys keys;
  crdt::SeenVector seen{};
  crdt::SeenVector voted{};  // These dots are of its open vote, which may be acknowledged.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, keys, seen, voted);
  }
};

}  // namespace meridian::node
