// Whether a region really holds a client's put, and whether a global quorum of regions does.
//
//     minority  a put at global_quorum was acknowledged before a majority of the regions held it
//     unseen    the context of a get at global_quorum does not cover such a put that ended before

#pragma once

#include "sim/checkers/dot_checker.h"
#include "sim/checkers/history.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// The placement of the op's key, as the simulator knows it.
PlacementId PlacementOf(const SimCluster& cluster, const Op& op);

// True only if it is certain that no quorum of the region's primaries holds the put or what has
// replaced it. It is not certain while partitions move, nor of a disk that was replaced.
bool LacksPut(const SimCluster& cluster, const DotChecker& dots, RegionId region, const Op& put);

// At the instant at which the put is acknowledged.
void CheckMajority(const SimCluster& cluster, const DotChecker& dots, const Op& put,
                   Violations& violations);

// At the instant at which the get is answered.
void CheckGlobalRead(const SimCluster& cluster, const DotChecker& dots, const History& history,
                     const Op& get, Violations& violations);

}  // namespace meridian::sim
