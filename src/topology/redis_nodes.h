// The nodes of a region that may have Redis clients.

#pragma once

#include <set>

#include "topology/ring.h"

namespace meridian::topology {

// A node that is to leave still serves while the change is staging.
inline std::set<NodeId> RedisNodesOf(const Ring& ring) {
  std::set<NodeId> nodes;
  const Topology* const former = ring.stage() == Stage::kStaging ? ring.former_topology() : nullptr;
  for (const Topology* const topology : {&ring.topology(), former}) {
    const Region* const region =
        topology == nullptr ? nullptr : topology->FindRegion(ring.self().region);
    if (region == nullptr) continue;
    for (const Node& node : region->nodes) {
      if (node.redis.port != 0) nodes.insert(node.id);
    }
  }
  return nodes;
}

}  // namespace meridian::topology
