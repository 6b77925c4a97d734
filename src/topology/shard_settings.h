// The `shards` of a region: how a file gives them, and what a change of them means.

#pragma once

#include <cstddef>

#include "topology/topology.h"
#include "topology/topology_plan.h"
#include "topology/yaml_map.h"

namespace meridian::topology {

// All shards of a region's nodes count toward this.
inline constexpr std::size_t kRegionMembersMax = 512;

// Requires that the region has its nodes, in their order.
void ReadShards(YamlMap& map, Region& region);

void CompareShards(const Region& was, const Region& is, TopologyPlan& plan);

}  // namespace meridian::topology
