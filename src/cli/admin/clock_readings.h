// Reads clocks (api/clocks.h) from the /status pages of processes.

#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "api/clocks.h"

namespace meridian::cli {

// Returns the clock of the process, which was asked and has answered at these times by this
// machine's clock, and for a gateway those of its nodes. The previous release tells none.
std::vector<api::ClockReading> ClocksIn(const nlohmann::json& status, RegionId region,
                                        WallTime asked, WallTime answered);

// Lines for `meridian status`. There are none for fewer than two clocks.
std::string ClocksText(const topology::Topology& topology,
                       const std::vector<api::ClockReading>& readings);

}  // namespace meridian::cli
