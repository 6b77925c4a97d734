// Decides whether a node may salvage its damaged disk, or must leave it as it is and stop.
//
//     no room for the copy                          never
//     the operator has ordered it                   yes
//     the only replica of something in its region   no: nobody could correct its answers
//     nothing says whose directory it is            no: it might be another system's
//     three damaged stores are kept already         no: this ends a loop of restarts
//
// Other regions do not count as replicas here, because a node is not filled from them before it
// serves.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "local/salvage/disk_identity.h"
#include "topology/topology.h"

namespace meridian::local {

inline constexpr std::size_t kDamagedStoresMax = 3;

struct DamageFacts {
  bool is_ordered = false;
  bool has_owner = false;
  std::vector<std::string> sole_placements;
  std::size_t stores_kept = 0;  // of earlier salvages
  std::uint64_t bytes_needed = 0;
  std::uint64_t bytes_free = 0;
};

// The names of the placements of which this node holds a partition alone in its region.
std::vector<std::string> SolePlacements(const topology::Topology& file,
                                        const DiskIdentity& identity);

struct SalvageObstacle {
  std::string why;  // for people
  bool yields_to_order = false;
};

// Nothing: the node salvages.
std::optional<SalvageObstacle> ObstacleToSalvage(const DamageFacts& facts);

}  // namespace meridian::local
