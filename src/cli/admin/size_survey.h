// Asks nodes how much their partitions hold, for a plan: GET /topology/sizes, page by page.
//
// Replicas of a partition estimate from the same rows, so whoever answers will do; where they
// differ, one lacks rows, and the larger figure counts. A region that is to hold a placement
// anew has no figures for it, so those that hold it are asked.

#pragma once

#include <optional>

#include "cli/admin/topology_report.h"
#include "topology/topology_plan.h"

namespace meridian::cli {

// `present` says where the nodes are.
PartitionSizes AskSizes(const topology::Topology& present, const topology::Topology& next,
                        const topology::TopologyPlan& plan);

// Takes one page in; the place where the next one begins, or nothing after the last, when it is no
// page, or when what it says is no place.
std::optional<crdt::PartitionKey> AddPage(const std::string& body, RegionSizes& sizes);

}  // namespace meridian::cli
