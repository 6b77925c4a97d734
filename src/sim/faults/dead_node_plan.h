// A node that stays down for so long that garbage collection leaves it out, and then returns.

#pragma once

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// Schedules it. The cluster must outlive the events of its queue.
void PlanDeadNode(SimCluster& cluster, Random random, Duration storm);

}  // namespace meridian::sim
