// At rest: regions hold the same, as the audit between them says, and it puts right what a disk did
// to all copies that a region had of a row.

#pragma once

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "wan/audit/comparison.h"

namespace meridian::sim {

class SimCluster;

// A TTL that outlasts every run, however its clocks step.
inline constexpr std::uint64_t kLongTtlMs = std::uint64_t{30} * 24 * 3600 * 1000;

// Has a gateway compare all that its region shares with another one, and runs the cluster until
// that has ended. Nothing, if it does not begin or does not end.
std::optional<std::pair<wan::ComparisonFigures, std::vector<wan::DifferingRow>>> Compare(
    SimCluster& cluster, ProcessId gateway, RegionId with, bool mends);

// Every region with every other one: no gateway ever found anything, and nothing differs.
void CheckRegionsAreEqual(SimCluster& cluster, Violations& violations);

// Alters a row, or erases it, on all nodes of one region behind their backs; the region's own audit
// has to take what is left for right, and the one between regions to put it right. In half of
// the runs, the row is one with a TTL.
void CheckRotIsMended(SimCluster& cluster, Random random, Violations& violations);

}  // namespace meridian::sim
