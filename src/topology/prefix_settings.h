// The `prefixes` of a namespace in a topology file.

#pragma once

#include <cstddef>
#include <string>

#include "topology/topology.h"

namespace meridian::topology {

class YamlMap;

inline constexpr std::size_t kPrefixBytesMax = 256;
inline constexpr std::size_t kPrefixesMax = 4096;  // This is for one namespace.
// A cursor of SCAN has room for so many.
inline constexpr std::size_t kNamespacesOfADatabaseMax = 32;

// Requires that the other settings of the namespace have been read.
void ReadPrefixes(YamlMap& map, Namespace& space);
// Returns why the prefixes of the namespace do not fit its database, or an empty string.
std::string ObjectionToPrefixes(const Topology& topology, const Namespace& space);

// Returns a string of YAML.
std::string PrefixText(const std::string& prefix);
// Returns what a line of the file says of them, or an empty string.
std::string PrefixesText(const Namespace& space);

}  // namespace meridian::topology
