// Shows where homes are, and whether they serve.

#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "cli/admin/home_links.h"
#include "cli/view.h"

namespace meridian::cli {

// This is `meridian home status`.
View HomeStatusView(const topology::Topology& topology, HomeLinks& links,
                    const std::vector<const topology::Placement*>& homes);

// Returns the line of `meridian status` for a home with standbys. `told` has the name of a region
// and its entry under "homes" in /status, for each node that has one.
std::string HomeLineOfStatus(const std::string& home,
                             const std::vector<std::pair<std::string, nlohmann::json>>& told);

}  // namespace meridian::cli
