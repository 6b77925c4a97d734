// What a gateway tells operators of its own region and of each other one: parts of /status and
// /metrics.
//
//     {"state": "joining", "mutations": 200114, "missing": 48220, "bytes_per_second": 8200000, ...}
//     {"origin": "us-east", "target": "eu-west", "seconds": 0.2, "complete_until_ms": ...}

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "api/metrics.h"
#include "topology/topology.h"
#include "wan/lifecycle/region_life.h"
#include "wan/shipping/remote_region.h"

namespace meridian::wan {

// How far this region is in joining, returning or leaving. `bytes` have come while the missing
// mutations fell from `most_missing`.
nlohmann::json StateJson(const topology::Topology& topology, const RegionLifeFigures& life,
                         std::uint64_t bytes_per_second, std::uint64_t bytes = 0,
                         std::uint64_t most_missing = 0);
// What `own`, this region, lacks of the other one.
nlohmann::json LagJson(const RemoteRegion& remote, const std::string& own, Moment now);
// What the other one lacks of this region.
nlohmann::json OutboundJson(const RemoteRegion& remote, Moment now);
void AddRemoteMetrics(const RemoteRegion& remote, Moment now, api::MetricSet& set);

}  // namespace meridian::wan
