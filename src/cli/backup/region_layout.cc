#include "cli/backup/region_layout.h"

#include <algorithm>
#include <utility>

#include "base/capability.h"
#include "cli/backup/patience.h"
#include "cli/backup/region_copies.h"
#include "cli/in_force.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

// While partitions move, `present` has the tables from before the change. The deciding region has
// built the next ones from these in the same way.
topology::Layout LayoutAfter(topology::Topology next, const topology::Layout& present) {
  topology::Layout layout{std::move(next), {}, {}};
  layout.text = topology::WriteTopology(layout.topology);
  layout.tables = NextTables(present.topology, present.tables, layout.topology);
  return layout;
}

// No file has these, and a region that was merely out of reach goes on counting from them.
topology::Topology WithSavedMoves(topology::Topology restored, const api::SavedRegion& backup) {
  if (!backup.topology || backup.topology->epoch != restored.epoch) return restored;
  restored.committed_moves = backup.topology->committed_moves;
  restored.last_edit = backup.topology->last_edit;
  return restored;
}

}  // namespace

bool AllRegionsAnswer(const topology::Topology& topology) {
  return std::ranges::all_of(topology.regions, [&](const topology::Region& region) {
    return topology.IsRemoved(region.id) || IsReachable(region);
  });
}

api::RestoredLayout LayoutForRestore(const topology::Topology& file, const api::SavedRegion& backup,
                                     Format backup_format) {
  if (const auto told = AskAllRegions(file).newest)
    return {LayoutAfter(told->topology, told->serving), told->format, true};
  return {LayoutAfter(WithSavedMoves(api::TopologyFromNothing(file, backup), backup), {}),
          backup_format, false};
}

Result<topology::Topology> GiveLayout(api::RestoredLayout layout, RegionId region) {
  const topology::Topology& given = layout.layout.topology;
  const topology::Region& restored = *given.FindRegion(region);
  if (given.UsesFormat3())
    layout.format = std::max(layout.format, FirstFormatWith(Capability::kChosenIds));
  RegionCopies copies(given, restored);
  return Patiently([&]() -> Result<topology::Topology> {
    auto told = AskRegion(restored);
    if (told && (!layout.is_in_force || told->topology.epoch >= given.epoch))
      return std::move(told->everybody);
    if (!told && !topology::Topology::Serves(restored)) {
      return Fail(
          ErrorCode::kInvalidArgument,
          restored.name + " is leaving; restore its backup into another region with --region");
    }
    if (auto handed = copies.HandLayout(layout); !handed) return handed.failure();
    return Fail(ErrorCode::kIo, restored.name + " has not adopted epoch " +
                                    std::to_string(given.epoch.value) + "; see `meridian status`");
  });
}

Result<InForce> InForceIn(const topology::Region& region) {
  return Patiently([&]() -> Result<InForce> {
    if (auto told = AskRegion(region)) return std::move(*told);
    return Fail(ErrorCode::kIo, "no node of " + region.name + " reports its topology");
  });
}

}  // namespace meridian::cli
