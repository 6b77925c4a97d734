// Disks that do not keep up: caches that keep little, write stalls, and reads that hang.

#pragma once

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// Gives the nodes caches that keep an entry for seconds at most.
void DrawColdCaches(Random random, ClusterOptions& options);

// Strikes now and then until `lasts` has passed, and has ended all of its faults by then.
void PlanDiskStalls(SimCluster& cluster, Random random, Duration lasts);

}  // namespace meridian::sim
