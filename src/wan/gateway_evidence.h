// What a gateway can testify about its region (api/evidence.h), and about its lag.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "api/evidence.h"
#include "wan/shipping/relay.h"
#include "wan/shipping/remote_region.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

using RemoteRegions = std::map<RegionId, RemoteRegion>;

// Fills in the dots and the watermarks. The regions must have been measured at `now`.
void AddDotsAndWatermarks(Moment now, const ReplicaProgress& replicas, const RemoteRegions& remotes,
                          api::Evidence& evidence);

// The longest lag behind a peer region that is heard, here or by a third region, in milliseconds.
// Nothing if this region is isolated.
std::optional<std::uint64_t> LagBehindPeers(Moment now, const topology::Ring& ring,
                                            const RemoteRegions& remotes, const Relay& relay);

}  // namespace meridian::wan
