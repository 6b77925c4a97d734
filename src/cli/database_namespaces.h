// The namespaces that serve a Redis database, which has several if it is divided by prefixes.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "topology/topology.h"

namespace meridian::cli {

using Namespaces = std::vector<const topology::Namespace*>;

// The target of a move counts only once that is committed.
std::map<std::uint32_t, Namespaces> NamespacesByDatabase(const topology::Topology& topology);

// Returns the namespace that serves the key in the database of `space`, or else `space` itself.
const topology::Namespace& NamespaceOfKey(const topology::Topology& topology, NamespaceId space,
                                          ByteView key);
// The same by names, for a command. It says so if it chooses another namespace.
std::string FollowPrefix(const topology::Topology& topology, const std::string& space,
                         ByteView key);

// Returns one of them that Redis clients cannot use in the region, or null. A region can list the
// keys of a database only if it serves all of its namespaces.
const topology::Namespace* UnservedIn(const topology::Topology& topology, const Namespaces& spaces,
                                      RegionId region);

}  // namespace meridian::cli
