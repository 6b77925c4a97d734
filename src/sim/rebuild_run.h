// A run in which whole regions lose their disks while Redis clients write there.
//
//     again and again: a region is wiped, or put back from copies or snapshots of its disks
//                      it may be cut off meanwhile, and an operator may force it to serve
//
// The checkers of the other runs presume that a region keeps a copy of each row, so this is a run
// of its own kind. All writes are at global_quorum, and the next region is struck only when the
// last has caught up. So no acknowledged write may be lost.

#pragma once

#include "sim/simulation.h"

namespace meridian::sim {

RunReport RunRebuilds(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
