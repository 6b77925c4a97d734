// Says who makes disks grow: a node or region that is away keeps what was overwritten and deleted
// on the disks of all others.
//
//     the stable cut is held for 14 min by eu-west: 1,204,311 log rows, 88 MB of a budget of 25 GB
//     away, and not waited for until caught up: ap-south

#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

namespace meridian::cli {

// From what each node's /status says. A wait of up to two minutes, which a restart may take, is
// mentioned only if half of a disk budget is used.
std::string DiskGrowthText(const std::map<std::string, nlohmann::json>& statuses);

}  // namespace meridian::cli
