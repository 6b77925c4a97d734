// Checks that garbage collection asks every node that holds rows of a partition
// (local/collection/possible_holders.h).
//
//     1.7 has a hint of partition 3       1.2 would ask only 1.1 to 1.6       "unasked"

#pragma once

#include "sim/checkers/epoch_checker.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

class SimCluster;

// Judges what the nodes in their region's newest view believe, even if all others that know it are
// down. A question of an older view is not answered. A disk that was replaced by an older copy is
// not held against them: what it shows again had been delivered.
void CheckPossibleHolders(const SimCluster& cluster, const EpochChecker& epochs,
                          Violations& violations);

}  // namespace meridian::sim
