// At rest everyone agrees: all replicas of a row, in all regions of its placement, hold equal
// bytes; all vectors of a partition are equal; every node takes the others for alive; no gateway
// reports a lag, an orphan or a corrupt message.
//
// A run is quiet only when all of this holds. A run that never becomes quiet reports the difference
// that was left.

#pragma once

#include <optional>
#include <string>

#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// Describes where replicas differ; empty when all agree. A node that is down counts as different.
std::optional<std::string> DifferenceOfReplicas(SimCluster& cluster);

// What the gateways' and nodes' own figures say against rest. Runs the cluster for some
// milliseconds: the figures are asked for as an operator would. Then it compares the replicas
// again.
std::optional<std::string> ComplaintOfFigures(SimCluster& cluster);

}  // namespace meridian::sim
