// A topology as a file that topology/topology_text reads back.
//
// Addresses that it does not have (simulated processes) are made up.

#pragma once

#include <string>

#include "topology/topology.h"

namespace meridian::topology {

// For an order to the nodes: it states of each region whether it is drained or away, so it can both
// set and clear these.
std::string WriteTopology(const Topology& topology);

// For an operator to keep and edit. What the system keeps (drained, away, who decides) is only in
// comments, so applying the file later does not change it.
std::string WriteOperatorFile(const Topology& topology);

}  // namespace meridian::topology
