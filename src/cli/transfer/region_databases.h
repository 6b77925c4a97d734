// The Redis databases of a region as an import or export sees them. Each may be divided among
// several namespaces, merged or in homes.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/transfer/redis_store.h"
#include "topology/topology.h"

namespace meridian::cli {

// Which keys a copy is about.
struct KeyChoice {
  Bytes pattern;
  std::set<std::string> without;  // These are names of namespaces.
};

// The topology and the region must outlive the options.
Result<RedisStoreOptions> RegionOptionsOf(const topology::Topology& topology,
                                          const topology::Region& region, const KeyChoice& choice);

}  // namespace meridian::cli
