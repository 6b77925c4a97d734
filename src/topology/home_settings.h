// Reads and checks what a topology file says about homes.

#pragma once

#include "topology/topology.h"
#include "topology/yaml_map.h"

namespace meridian::topology {

// Requires that the regions, and the placement's replicas, have been read.
void ReadHome(YamlMap& map, const Topology& topology, Placement& placement);
// Requires that the namespace's other settings have been read. `home` is null if it is in none.
void ReadSettingsOfHome(YamlMap& map, const Placement* home, Namespace& space);

}  // namespace meridian::topology
