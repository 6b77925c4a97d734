// What finalizing an upgrade to format 6 means for Redis clients.
//
//     namespaces db0, db1: the keys go on merging between regions as under `merge: loose`, ...
//     renames, copies and stores across slots will be refused ... the nodes have seen rename x12

#pragma once

#include <string>
#include <vector>

#include "topology/topology.h"

namespace meridian::cli {

// Asks the nodes what they have seen. The result is empty if every database has a home.
std::vector<std::string> RisksOfFinalizing(const topology::Topology& topology);

}  // namespace meridian::cli
