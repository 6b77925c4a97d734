// A run in which an operator moves prefixes between homes and merged data, again and again, takes
// moves back and reweights nodes, while clients use the keys (move_workload.h).
//
// A quarter of the runs have no faults. The others have crashes, pauses, cuts and lossy links, and
// so failovers, but lose no disk. Once the faults are healed, the last move must end.

#pragma once

#include "sim/simulation.h"

namespace meridian::sim {

// Whether the bug shows only in such a run.
bool IsOfMoves(Plant plant);
RunReport RunMoves(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
