// A run in which a home has standbys, and faults of nodes and of whole regions strike together
// (homes/failover_plan.h). No operator accepts a loss, so the home's usual checkers judge it as one
// server. In the end every replica of every region must have the same rows, and no dot of another
// region.

#pragma once

#include <cstdint>

#include "sim/simulation.h"

namespace meridian::sim {

// Whether the clients of nearest_workload.h take the place of the usual ones.
bool ReadsNearest(const RunOptions& options);
// Whether the usual clients crowd at one node of each region.
bool HasCrowds(const RunOptions& options);
RunReport RunFailovers(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
