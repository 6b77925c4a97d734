// The rules of a loading region that nodes, gateways and the Redis port share.
//
// A region that starts on empty or restored disks cannot tell a new system from its own loss. Until
// it holds what the other regions hold, it refuses whatever promises an order.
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

// Returns the regions that may hold what the ring's region has forgotten, and can be asked for it.
std::vector<RegionId> RegionsAwaitedBy(const topology::Ring& ring);

// Whether the region is joining with all of its placements, so that it has promised nothing yet.
bool JoinsAsAWhole(const topology::Ring& ring);

}  // namespace meridian::api
