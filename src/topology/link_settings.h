// Reads and checks what a topology file says about links, and about the source of a new region.
//
//     links:
//       - {between: [us-east, eu-west], mbit: 200}
//       - {between: [us-east, ap-south], paused: true}

#pragma once

#include <vector>

#include "topology/topology.h"
#include "topology/yaml_map.h"

namespace meridian::topology {

// Requires that all regions have been read. An entry that has only defaults is left out.
std::vector<Link> ReadLinks(YamlMap& top, const Topology& topology,
                            std::vector<TopologyMistake>& mistakes);
// `map` is that of `region`. Requires that all regions have been read.
RegionId ReadFilledFrom(YamlMap& map, const Topology& topology, const Region& region);

}  // namespace meridian::topology
