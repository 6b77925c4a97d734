#include "cli/backup/home_progress.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cli/backup/region_copies.h"

namespace meridian::cli {

// The look comes first, because it has the sequencer decide any open vote.
std::optional<HomeProgress> ProgressOfHome(const topology::Topology& topology,
                                           const topology::Placement& home) {
  if (home.replicas.size() != 1) return std::nullopt;
  std::vector<NamespaceId> spaces;
  for (const topology::Namespace& space : topology.namespaces) {
    if (space.placement == home.id) spaces.push_back(space.id);
  }
  RegionCopies nodes(topology, *topology.FindRegion(home.replicas.begin()->first));
  const auto ask = [&](const api::HomeBackupStep& step) { return nodes.AskHome(step); };
  const Result<api::HomeBackupResult> look = api::HomeRestore(ask, std::move(spaces), {}).Look();
  if (!look) return std::nullopt;
  Result<crdt::SeenVector> seen = nodes.SeenOf({home.id, topology.PartitionOfHome(home.id)});
  if (!seen) return std::nullopt;
  return HomeProgress{home.id, look->serial, std::move(*seen)};
}

// A restore writes a snapshot under new dots, so they tell nothing after one.
bool HasGoneBack(const BackupDescription& saved, PlacementId placement, const HomeProgress& now) {
  const auto then = std::ranges::find(saved.progress, placement, &HomeProgress::placement);
  return then != saved.progress.end() && now.restores <= then->restores &&
         !now.seen.Covers(then->seen) && !now.seen.Common(then->seen).empty();
}

}  // namespace meridian::cli
