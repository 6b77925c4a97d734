// The Redis databases that have no home, and the rules by which their keys merge.

#pragma once

#include "base/format.h"
#include "base/merge_rules.h"
#include "topology/topology.h"

namespace meridian::topology {

// Whether the namespace is a Redis database without a home.
bool IsMergedDatabase(const Topology& topology, const Namespace& space);
// Whether it is one that several regions write.
bool IsSharedDatabase(const Topology& topology, const Namespace& space);

MergeRules MergeRulesOf(const Topology& topology, const Namespace& space, Format format);

}  // namespace meridian::topology
