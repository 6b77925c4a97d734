// Names the clients that still write to a drained region, and sends them away if that is wanted.

#pragma once

#include <functional>

#include "topology/topology.h"

namespace meridian::cli {

// Runs `wait` on another thread, and looks at the region's nodes every second until it returns.
void WatchClientsDuring(const topology::Region& region, bool disconnects,
                        const std::function<void()>& wait);

}  // namespace meridian::cli
