// The rules of the level `global_quorum` (docs/adr/0029-global-quorum.md).
//
//     a write   is held by a quorum of primaries in a majority of the placement's regions
//     a read    merges the quorums of such a majority, none of them joining or away
//
// Regions that are away or joining count in the size of the placement.
//
// Every write that does not fail waits, also one that finds nothing to change or whose condition is
// not met: it may have found the effect of an earlier try. A transaction is a write if it has run
// one and was not given up.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "topology/ring.h"

namespace meridian::api {

constexpr std::size_t MajorityOf(std::size_t regions) {
  return regions / 2 + 1;
}

// Whether the command runs at this level, by its own options or by its namespace's default.
bool IsAtGlobalQuorum(const topology::Namespace& space, const KeyCommand& command);

// Why a command at this level cannot be served in this region now.
std::optional<ClientAnswer> GlobalQuorumObjection(const topology::Ring& ring,
                                                  const topology::Namespace& space,
                                                  const KeyCommand& command);

// Whether the regions that hold a write are enough. While regions join, a majority of the others
// is needed as well, because a region that has not heard of the change reads only from those.
using RegionTest = std::function<bool(RegionId)>;
bool IsWriteMajority(const topology::Placement& placement, const RegionTest& holds,
                     const RegionTest& is_joining);

}  // namespace meridian::api
