// Finds nodes of one region that share a host although their racks differ. They would get replicas
// of the same partitions, which the loss of that host then takes together.

#pragma once

#include <string>
#include <vector>

#include "topology/topology_plan.h"

namespace meridian::topology {

std::vector<std::string> WarningsOfSharedHosts(const Topology& topology);

// Refuses a change that puts another rack on a host. It only warns of what was so before, which
// must not keep an operator from any other change.
void JudgeSharedHosts(const Topology& present, const Topology& next, TopologyPlan& plan);

}  // namespace meridian::topology
