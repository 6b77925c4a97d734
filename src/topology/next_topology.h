// What a file makes of the topology in force. The file says what the operator wants, and the system
// adds what it keeps itself:
//
//     the epoch, drained, away, who decides      unless the file states them
//     `merge` and `pubsub`                       unless the file states them
//     stored ids and retired namespaces          topology/stored_ids.h, from format 3 on
//     the numbers of Redis databases             topology/databases.h, from format 3 on
//
// Nodes and the command line both plan with this, so a plan shows what an apply does. Pure.

#pragma once

#include <optional>

#include "base/bytes.h"
#include "topology/topology.h"
#include "topology/topology_plan.h"
#include "topology/topology_text.h"
#include "topology/view.h"

namespace meridian::topology {

struct PlannedFile {
  Topology next;
  TopologyPlan plan;
};

// `present` is a PresentLayout.
PlannedFile PlanFile(const Layout& present, const TopologyFile& file);

// The file as it would be understood beside `in_force`, under its own epoch. What it has at the
// default counts as not stated.
Topology AsUnderstood(const Topology& file, const Topology& in_force);

// The text as it is, if it says all of `topology` by itself; with the epoch in front, if only that
// is missing. Otherwise the topology is written anew.
Bytes CompleteText(const Topology& topology, const Bytes& text);

// Returns what clients need to route requests. Those of every release since 0.2 can read it.
Topology WithoutFormat3(Topology topology);

}  // namespace meridian::topology
