// Evidence from a process of release 0.2, which has only its status page to show.

#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>

#include "api/evidence.h"
#include "topology/topology.h"

namespace meridian::cli {

// The page does not name the gateway's share, so each gateway stands for its `place` in the region.
api::Evidence EvidenceOfPreviousRelease(const topology::Topology& topology,
                                        const topology::Region& region, const nlohmann::json& page,
                                        std::size_t place);

}  // namespace meridian::cli
