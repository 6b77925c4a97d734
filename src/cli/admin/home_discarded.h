// `meridian home discarded` lists the writes that the regions of a home have undone.

#pragma once

#include <string>
#include <vector>

#include "cli/admin/home_links.h"
#include "cli/view.h"

namespace meridian::cli {

// Returns a command on one line of ASCII, which redis-cli reads back as the same bytes.
std::string RedisCliLine(const std::vector<Bytes>& words);

View DiscardedView(const topology::Topology& topology, HomeLinks& links,
                   const topology::Placement& home);

}  // namespace meridian::cli
