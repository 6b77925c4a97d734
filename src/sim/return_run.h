// A run in which whole regions stop and return, while the others go on writing.
//
//     again and again: a region stops, or most of its nodes do
//                      it returns on its disks, on snapshots of them, or on empty ones
//                      its clocks may show the same time as at its last start
//
// A region stops only once the others have its writes, and no link is cut. So no acknowledged write
// may be lost, and a region that has returned may never show less than the others had at its start.

#pragma once

#include "sim/simulation.h"

namespace meridian::sim {

// Whether the bug shows only in such a run.
bool IsOfReturns(Plant plant);
RunReport RunReturns(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
