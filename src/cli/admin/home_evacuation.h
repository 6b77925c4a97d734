// What `region drain` and `region remove` do about the homes with standbys that a region has a copy
// of. Homes without namespaces hold nothing, and are passed over.

#pragma once

#include <string>
#include <vector>

#include "topology/topology.h"

namespace meridian::cli {

// Moves each home that is in the region to another voter. Returns an exit code, after complaining
// about each home that is not known to be elsewhere in the end.
int MoveHomesFrom(const topology::Topology& topology, RegionId region);

// Returns a sentence for each home that would not serve if the region were stopped.
std::vector<std::string> HomesNeeding(const topology::Topology& topology, RegionId region);

// Waits until no home counts a leaving region as a voter. Returns an exit code.
int AwaitEndOfVoting(const topology::Topology& topology, RegionId region);

}  // namespace meridian::cli
