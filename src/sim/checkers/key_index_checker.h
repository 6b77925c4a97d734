// Compares the index of keys of each running node (local/replica/key_index.h) with its rows.
//
//     index: 3 keys of the namespace in partition 2       rows: milk, tea       "miscounted"
//
// Every row must lie where a listing would look for it, and a count that is called current must be
// the number of keys that show anything.

#pragma once

#include <cstddef>

#include "sim/checkers/violations.h"

namespace meridian::sim {

class SimCluster;

// Returns how many counts it has judged.
std::size_t CheckKeyIndexes(const SimCluster& cluster, Violations& violations);

}  // namespace meridian::sim
