// `meridian where` for a key in a home. Only one region has it, so this shows where it lies there.

#pragma once

#include <string>

#include "cli/view.h"
#include "topology/topology.h"

namespace meridian::cli {

// Requires a namespace in a home.
View WhereInHome(const topology::Topology& topology, const topology::Namespace& space,
                 const std::string& key);

}  // namespace meridian::cli
