// The three questions of disaster recovery about one region, answered from what the gateways of all
// regions say.
//
//     it runs             if it died now: how many seconds and mutations would be lost
//     it does not answer  up to which moment everything that it had acknowledged is elsewhere
//     it has returned     whether it holds what the others do, or how much is still to come
//
// What is lost with a region is what no other region holds, so of the others the least behind
// counts. Gateways share partitions: each speaks for its own, and when one is silent the answer is
// that nobody knows.

#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "topology/topology.h"

namespace meridian::cli {

// What a region's gateways answered to /status, in the order of the topology; null for one that is
// silent.
using GatewayPages = std::map<std::string, std::vector<nlohmann::json>>;

struct RegionVerdict {
  // "serves", "returning", "away", "joining", "leaving", "rescuing", "removed", or "silent".
  std::string state;
  bool is_safe = false;  // it serves, and holds what the others do
  std::string text;      // for people, some sentences
  nlohmann::json json;
};

GatewayPages AskGatewayPages(const topology::Topology& topology);

// Requires a region that `pages` has.
RegionVerdict CheckRegion(const std::string& region, const GatewayPages& pages);

}  // namespace meridian::cli
