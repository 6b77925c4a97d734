// What a region may do for a client while it comes, goes or is gone.
//
//     joining     the others fill it: nobody reads there, for much may be missing; writes go on
//     leaving     it ships what it has: nobody writes there
//     removed     neither: what it has is of the day on which it was removed
//
// Each refusal says which region to ask instead, or where to look.

#pragma once

#include <optional>

#include "api/answer.h"
#include "api/command.h"
#include "topology/ring.h"

namespace meridian::api {

// A deletion does both: it covers what others wrote.
struct Access {
  bool reads = false;
  bool writes = false;
};

// Why the region of `ring` does not serve this for now; nothing when it does. Requires a namespace
// of the topology.
std::optional<ClientAnswer> RegionObjection(const topology::Ring& ring,
                                            const topology::Namespace& space, Access access);

// The answer in a region that does not hold the namespace. Its values name the regions that do.
[[gnu::cold]] ClientAnswer NotHeldHere(const topology::Ring& ring,
                                       const topology::Namespace& space);
// The refusal of a plain HTTP or native request for a namespace of a home.
[[gnu::cold]] ClientAnswer OnlyForRedis(const std::string& space);

Access AccessOf(const KeyCommand& command);

// Why the namespace cannot be read in all regions at once: one that is away may show what the
// others have deleted and collected.
std::optional<ClientAnswer> AwayObjection(const topology::Topology& topology,
                                          const topology::Namespace& space);

}  // namespace meridian::api
