// Reads the reply to CLUSTER NODES.

#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"

namespace meridian::cli {

struct ClusterPrimary {
  std::string id;
  std::string host{};  // It is empty if the node does not know its own address.
  std::uint16_t port = 0;
  std::vector<std::pair<std::uint16_t, std::uint16_t>> slots{};  // Both ends are inclusive.
  bool moves_slots = false;  // A node tells this only of itself.
};

// Returns the primaries in the order of their ids, without failed ones that have no slots.
std::vector<ClusterPrimary> PrimariesIn(ByteView nodes);

}  // namespace meridian::cli
