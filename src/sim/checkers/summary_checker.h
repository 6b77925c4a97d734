// Checks every stored summary of a set or map (local/replica/key_summaries.h) against its rows, and
// likewise every sum of a counter (local/replica/counter_sums.h).
//
//     summary: 3 members, longest deadline 12:30       rows: milk, tea       "missized"
//
// The rows are judged one by one, as of the summary's own instant, without its bounds.

#pragma once

#include "sim/checkers/violations.h"

namespace meridian::sim {

class SimCluster;

// Judges every node that is up, and returns how many summaries there were.
std::size_t CheckSummaries(const SimCluster& cluster, Violations& violations);

}  // namespace meridian::sim
