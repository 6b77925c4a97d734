// A run in which clients write and publish (pubsub_workload.h), under crashes, cuts and pauses.
//
// No disk is lost, so every acknowledged write has to be found. In half of the runs the home has
// standbys.

#pragma once

#include "sim/simulation.h"

namespace meridian::sim {

// Whether the bug shows only in such a run.
bool IsOfPubSub(Plant plant);
RunReport RunPubSub(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
