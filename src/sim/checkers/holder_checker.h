// Checks that garbage collection asks every node that holds rows of a partition
// (local/collection/possible_holders.h).
//
//     1.7 has a hint of partition 3       1.2 would ask only 1.1 to 1.6       "unasked"

#pragma once

#include "sim/checkers/violations.h"

namespace meridian::sim {

class SimCluster;

// Judges what the nodes in their region's newest view believe. A disk that was replaced by an older
// copy is not held against them: what it shows again had been delivered.
void CheckPossibleHolders(const SimCluster& cluster, Violations& violations);

}  // namespace meridian::sim
