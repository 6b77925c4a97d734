// Says who makes disks grow: a node or region that is away keeps what was overwritten and deleted
// on the disks of all others.
//
//     disks keep what was overwritten or deleted: for 14 min, because of eu-west: 1,204,311 log
//     rows and 20 deletes

#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

namespace meridian::cli {

// From what each node's /status says. Empty when nobody has been waited for longer than two
// minutes, which a node that restarts may take.
std::string DiskGrowthText(const std::map<std::string, nlohmann::json>& statuses);

}  // namespace meridian::cli
