// Finds the namespaces that an export of all databases would leave out.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "topology/topology.h"

namespace meridian::cli {

// Returns a sentence for each namespace outside `covered`, unless the region shows that none of its
// keys match the pattern.
std::vector<std::string> UnexportedNamespaces(const topology::Topology& topology,
                                              const topology::Region& region,
                                              const std::set<std::string>& covered,
                                              const Bytes& pattern);

}  // namespace meridian::cli
