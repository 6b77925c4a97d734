// A plan of a change as people read it, and as JSON.
//
//     us-east: 192 of 768 copies move (25.0 %), about 61.4 MB; at least 3 s, at 24.0 MB/s to a node
//       from       to         copies  bytes
//       us-east-1  us-east-4      64  20.5 MB
//
// What is not known (bytes of nodes that do not answer) is shown as "-", and null in JSON. The time
// is that of the node that gains most, or of the link for a region that others fill.

#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "topology/topology_plan.h"

namespace meridian::cli {

// What nodes of a region tell of theirs.
struct RegionSizes {
  bool answered = false;
  std::map<crdt::PartitionKey, std::uint64_t> bytes;  // of one copy
  std::uint64_t bytes_per_second = 0;                 // to one node, at most; 0: not told
  std::set<PlacementId> from_elsewhere = {};  // It is to hold them, and other regions fill it.
  std::vector<std::string> sources = {};      // One of these regions does that.
  std::uint64_t link_bits_per_second = 0;     // The highest cap of their links; 0 if one has none.
};
// Regions that were not asked are not in it.
using PartitionSizes = std::map<RegionId, RegionSizes>;

// A plan counts from the topology that serves. If a later one is decided already, this makes it
// list its changes from that one, and say so.
void CountChangesFromDecided(const topology::Topology& serving, const topology::Topology& decided,
                             const topology::Topology& next, topology::TopologyPlan& plan);

std::string PlanText(const topology::TopologyPlan& plan, const PartitionSizes& sizes);
nlohmann::json PlanJson(const topology::TopologyPlan& plan, const PartitionSizes& sizes);

}  // namespace meridian::cli
