// Counts the keys that a change would move, through the Redis port of one node, and finds those
// that cannot move.
//
//     prefix "sess:" of database 0 moves from namespace app to sessions: 48,211 keys, about 9.1 MB

#pragma once

#include <nlohmann/json.hpp>

#include "topology/topology_plan.h"

namespace meridian::cli {

// If the plan begins a move, this adds the figures to its changes, and refuses the lists and
// streams that cannot move. Keys that cannot be read are a risk. Returns the figures as an array.
nlohmann::json SurveyKeyMove(const topology::Topology& present, const topology::Topology& next,
                             topology::TopologyPlan& plan);

}  // namespace meridian::cli
