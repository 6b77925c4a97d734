// What follows from `limits.key_bytes` and `limits.value_bytes`.

#pragma once

#include <string>

#include "topology/topology.h"

namespace meridian::topology {

// Each of these returns a sentence, or nothing. The first says why concurrent values of all regions
// would not fit into one row, and the second what memory budget the nodes need.
std::string ObjectionToSizes(const Topology& topology);
std::string NoteOnBudget(const Limits& limits);

}  // namespace meridian::topology
