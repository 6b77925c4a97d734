#include "cli/backup/lost_data.h"

#include <algorithm>
#include <ranges>

#include "cli/backup/partition_files.h"

namespace meridian::cli {
namespace {

// Each costs two downloads. One alone may have had only writes that never left a lost region.
constexpr int kPartitionsComparedMax = 4;

// It compares the last partitions, which a restore that was interrupted has not reached.
Result<bool> IsPlacementLost(const BackupFolder& folder, const Manifest& earlier,
                             const Manifest& later, PlacementId placement) {
  const std::vector<crdt::PartitionKey> partitions = earlier.Partitions();
  int compared = 0;
  for (const crdt::PartitionKey partition : std::views::reverse(partitions)) {
    if (partition.placement != placement) continue;
    FetchedFiles files(folder);
    const auto before = SeenByChain(files, SavedPartition::Of(earlier, partition));
    // A full backup is the remedy for a damaged one, so that must not stop it.
    if (!before && before.error().code != ErrorCode::kCorrupt) return before.failure();
    if (!before || before->empty()) continue;
    const auto now = SeenByChain(files, SavedPartition::Of(later, partition));
    if (!now) return now.failure();
    if (!now->Common(*before).empty()) return false;
    if (++compared == kPartitionsComparedMax) break;
  }
  return compared != 0;
}

// Returns nothing if the backup has left the home out.
std::optional<api::HomeDatabaseState> SavedStateOf(const Manifest& manifest,
                                                   const topology::Namespace& space) {
  if (!manifest.description) return std::nullopt;
  const std::vector<SavedHome>& homes = manifest.description->homes;
  const auto home = std::ranges::find(homes, space.placement, &SavedHome::placement);
  return home == homes.end() ? std::nullopt : std::optional(StateIn(home->databases, space.id));
}

bool IsDatabaseLost(const Manifest& earlier, const Manifest& later,
                    const topology::Namespace& space) {
  const auto before = SavedStateOf(earlier, space);
  const auto now = SavedStateOf(later, space);
  return before && now && before->keys != 0 && before->birth != now->birth;
}

}  // namespace

Result<std::vector<std::string>> NamespacesLostSince(const BackupFolder& folder,
                                                     const Manifest& earlier,
                                                     const Manifest& later) {
  const topology::Topology& topology = later.description->topology;
  const RegionId region = topology.FindRegion(later.region)->id;
  std::vector<std::string> names;
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.replicas.contains(region)) continue;
    const Result<bool> is_lost = IsPlacementLost(folder, earlier, later, placement.id);
    if (!is_lost) return is_lost.failure();
    for (const topology::Namespace& space : topology.namespaces) {
      if (space.placement == placement.id && (*is_lost || IsDatabaseLost(earlier, later, space)))
        names.push_back(space.name);
    }
  }
  return names;
}

}  // namespace meridian::cli
