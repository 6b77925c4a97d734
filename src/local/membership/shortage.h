// What the disks of a partition's replicas have room for, as far as gossip has told.
//
// A replica that is low on space still keeps copies. So a write is refused for its peers' sake only
// if too many of them are scarce or full. It is then refused at once, and does not time out.

#pragma once

#include <cstddef>
#include <span>

#include "local/membership/liveness.h"
#include "topology/ring.h"

namespace meridian::local {

struct Shortage {
  DiskRoom room = DiskRoom::kPlenty;
  NodeId node{};  // Its disk has that much.
};

// Returns what keeps `needed` of these nodes from storing a copy. If too few of them are up, that
// is no shortage.
Shortage ShortageOfCopies(std::span<const NodeId> nodes, std::size_t needed,
                          const Liveness& liveness);
// The same for a majority of the primaries.
Shortage ShortageOfQuorum(const topology::PreferenceList& list, const Liveness& liveness);

// Returns how many of the ring's partitions refuse new values, whichever replica is asked.
std::size_t CountWithoutRoom(const topology::Ring& ring, const Liveness& liveness);

}  // namespace meridian::local
