// What follows from `limits.key_bytes` and `limits.value_bytes`.

#pragma once

#include <string>

#include "topology/topology.h"

namespace meridian::topology {

// Whether they are larger than release 0.4 allows.
bool HasLargeSizes(const Limits& limits);

// Each of these returns a sentence, or nothing. The first says why concurrent values of all regions
// would not fit into one row, and the second what memory budget the nodes need.
std::string ObjectionToSizes(const Topology& topology);
std::string NoteOnBudget(const Limits& limits);

}  // namespace meridian::topology
