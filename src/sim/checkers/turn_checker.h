// Fails a run in which one call of a machine waits for the disk, or reads more rows than a budget.
//
// A node has one thread, so work in proportion to a key, a leaf, a partition or the store stops all
// its clients. Such work must be a cursor that goes on in later turns. The calls that still break
// this rule are listed by name in turn_checker.cc. The start of a node is not measured.

#pragma once

#include <cstdint>

#include "sim/checkers/violations.h"
#include "sim/world/observer.h"

namespace meridian::sim {

// The largest legitimate call reads 4,096 log rows, their data rows, and some small leaves.
inline constexpr std::uint64_t kRowsPerCallMax = 10'000;

void CheckRowsRead(ProcessId process, Step step, std::uint64_t rows, Violations& violations);
void ReportBlockingRead(ProcessId process, Step step, const std::string& entry,
                        Violations& violations);

}  // namespace meridian::sim
