// Which namespace a client of Redis gets with SELECT n.
//
//     epoch 1   old (id 1), shop (2), blog (3)      databases 0, 1, 2, in the order of the ids
//     epoch 2   old goes                            shop keeps 1 and blog 2; 0 is empty
//     epoch 3   new comes                           it gets 3
//
// A topology states numbers (Namespace::database) only where the order of ids would give others.

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/ids.h"
#include "topology/topology.h"

namespace meridian::topology {

inline constexpr std::uint16_t kDatabaseMax = 4095;

// Whether it does what a client of Redis expects: a key has one value, which can be replaced.
bool ServesRedis(const Namespace& space);

// The namespace without prefixes of each number; null where there is none. A namespace that has
// stopped serving Redis keeps its number.
std::vector<const Namespace*> DatabasesOf(const Topology& topology);
// The number of each namespace, also of those that have prefixes or are leaving.
std::map<NamespaceId, std::uint16_t> DatabaseNumbersOf(const Topology& topology);
// The routes that the file states, in ascending order. Each database has one for the empty prefix.
std::vector<KeyRoute> StatedRoutesOf(const Topology& topology);

// Tells a client in this region which database has a home, or else the lines that would add one.
std::string AdviceForAHome(const Topology& topology, RegionId region);

// Gives each namespace of `next` that states no number the one that it has or had in `present`.
// A new one gets a number above all that were ever given, which may exceed kDatabaseMax.
void KeepDatabases(const Topology& present, Topology& next);

}  // namespace meridian::topology
