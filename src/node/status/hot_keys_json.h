// The hot keys of a node, as GET /hot shows them.
//
//     {"node": "us-east-1", "read": [{"namespace": "default", "key": "front-page",
//                                     "per_second": 812.5}], "written": []}

#pragma once

#include <string>

#include "node/hot_keys.h"
#include "topology/topology.h"

namespace meridian::node {

std::string HotKeysJson(const std::string& name, const topology::Topology& topology,
                        const HotKeys& hot, Instant now);

}  // namespace meridian::node
