// The setting `evict_above`, which makes a placement a cache: its text, and what it rules out.

#pragma once

#include <cstdint>
#include <string>

#include "topology/topology.h"
#include "topology/topology_plan.h"

namespace meridian::topology {

class YamlMap;

// Returns the size in the largest unit that divides it, such as "10G".
std::string CacheSizeText(std::uint64_t bytes);

// Requires that the placement's home has been read.
void ReadEvictAbove(YamlMap& map, Placement& placement);
// Complains about the settings of a namespace that promise more than a cache keeps.
void CheckSpaceOfCache(YamlMap& map, const Placement& placement, const Namespace& space);
void CompareEviction(const Placement& was, const Placement& is, TopologyPlan& plan);

}  // namespace meridian::topology
