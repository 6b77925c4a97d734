// What clients of Redis are told of who holds what (api/cluster_map.h).

#pragma once

#include <string>

#include "api/answer.h"
#include "api/cluster_map.h"
#include "local/membership/liveness.h"
#include "topology/ring.h"

namespace meridian::node {

// Requires a placement that this region holds.
api::ClusterMap ClusterMapOf(const topology::Ring& ring, const local::Liveness& liveness,
                             PlacementId placement);

// With the map of the namespace, or why there is none.
api::ClientAnswer ClusterMapAnswer(const topology::Ring& ring, const local::Liveness& liveness,
                                   const std::string& space);

}  // namespace meridian::node
