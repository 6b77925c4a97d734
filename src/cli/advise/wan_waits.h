// How long the requests to a home wait for the WAN in each region.

#pragma once

#include <map>
#include <optional>

#include "base/time.h"
#include "cli/advise/evidence.h"
#include "topology/topology.h"

namespace meridian::cli {

// These are the times that an ordered read takes from each region to a home, beyond that of a PING.
using RoundTrips = std::map<RegionId, Duration>;

// Returns the mean wait of these requests, or nothing if a round trip is unknown or there are none.
// It counts each request by itself, although those of a pipeline share their wait.
std::optional<Duration> MeanWanWait(const std::map<RegionId, RequestCounts>& requests,
                                    const topology::Namespace& space,
                                    const topology::Placement& home, const RoundTrips& round_trips);

}  // namespace meridian::cli
