// What a gateway can testify about its region (api/evidence.h), and about its lag.

#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "api/evidence.h"
#include "wan/remote_region.h"
#include "wan/replica_progress.h"

namespace meridian::wan {

using RemoteRegions = std::map<RegionId, RemoteRegion>;

// Fills in the dots and the watermarks. The regions must have been measured at `now`.
void AddDotsAndWatermarks(Moment now, const ReplicaProgress& replicas, const RemoteRegions& remotes,
                          api::Evidence& evidence);

// The longest lag behind a peer region that is heard, in milliseconds. Nothing if none is heard.
std::optional<std::uint64_t> LagBehindPeers(Moment now, const topology::Ring& ring,
                                            const RemoteRegions& remotes);

}  // namespace meridian::wan
