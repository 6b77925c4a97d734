// The rules of a loading region that nodes, gateways and the Redis port share.
//
// A region that starts cannot tell what it has missed or forgotten. Until it holds what the other
// regions hold, it refuses requests for the data that it shares with them. On empty or restored
// disks it refuses those for its homes too.
// node/region_loading.h decides when that is, with the help of wan/lifecycle/loading_check.h.

#pragma once

#include <string_view>
#include <vector>

#include "api/answer.h"
#include "topology/ring.h"

namespace meridian::api {

// Returns the refusal of a loading region. Nothing was done, and the request may be repeated.
ClientAnswer LoadingRefusal(std::string_view why);
bool IsLoading(const ClientAnswer& answer);
// Returns the refusal of a region that has its disks, and so goes on serving homes.
ClientAnswer ReturnRefusal(std::string_view why);
bool SparesHomes(std::string_view refusal);

// A node's report on a home has these words after the names of the databases that are closed.
inline constexpr std::string_view kClosedUntil = " closed until `meridian restore ";

// Returns the regions that may hold what the ring's region has forgotten, and can be asked for it.
std::vector<RegionId> RegionsAwaitedBy(const topology::Ring& ring);

// Whether the region is joining with all of its placements, so that it has promised nothing yet.
bool JoinsAsAWhole(const topology::Ring& ring);

}  // namespace meridian::api
