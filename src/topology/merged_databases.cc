#include "topology/merged_databases.h"

#include "base/capability.h"
#include "topology/databases.h"

namespace meridian::topology {

bool IsMergedDatabase(const Topology& topology, const Namespace& space) {
  return ServesRedis(space) && topology.HomeOf(space) == nullptr;
}

bool IsSharedDatabase(const Topology& topology, const Namespace& space) {
  const Placement* const placement = topology.FindPlacement(space.placement);
  return IsMergedDatabase(topology, space) && placement != nullptr &&
         placement->Staying().size() > 1;
}

// A region that is giving the placement up takes no writes, so it does not count.
MergeRules MergeRulesOf(const Topology& topology, const Namespace& space, Format format) {
  if (!IsMergedDatabase(topology, space)) return {};
  const bool is_shared = IsSharedDatabase(topology, space);
  return {
      .is_strict = space.merge == Merge::kStrict || space.merge == Merge::kUndecided,
      .refuses_winners = is_shared && space.merge == Merge::kStrict,
      .lacks_choice = is_shared && space.merge == Merge::kUndecided,
      .spans_slots = space.merge == Merge::kUnset && !Supports(format, Capability::kMergeChoice)};
}

}  // namespace meridian::topology
