#include "cli/backup/lost_data.h"

#include <algorithm>

#include "cli/backup/home_progress.h"

namespace meridian::cli {
namespace {

// A cache may lose any key, so only the loss of all its partitions counts.
bool HasLostPartitions(const topology::Placement& placement,
                       const SavedWritesByPartition& partitions) {
  const auto has_any = [&](SavedWrites fate) {
    return std::ranges::any_of(partitions, [&](const auto& one) {
      return one.first.placement == placement.id && one.second == fate;
    });
  };
  return has_any(SavedWrites::kLost) && !(placement.IsCache() && has_any(SavedWrites::kKept));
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
  if (!before || !now || before->keys == 0) return false;
  return before->birth != now->birth ||
         std::ranges::any_of(later.description->progress, [&](const HomeProgress& home) {
           return home.placement == space.placement &&
                  HasGoneBack(*earlier.description, home.placement, home);
         });
}

}  // namespace

Result<SavedWrites> FateOfSavedWrites(FetchedFiles& files, const SavedPartition& earlier,
                                      const crdt::SeenVector& seen) {
  const Result<crdt::SeenVector> saved = SeenByChain(files, earlier);
  // A full backup is the remedy for a damaged one, so that must not stop it.
  if (!saved && saved.error().code != ErrorCode::kCorrupt) return saved.failure();
  if (!saved || saved->empty()) return SavedWrites::kNone;
  return seen.Common(*saved).empty() ? SavedWrites::kLost : SavedWrites::kKept;
}

std::vector<std::string> NamespacesLostSince(const Manifest& earlier, const Manifest& later,
                                             const SavedWritesByPartition& partitions) {
  const topology::Topology& topology = later.description->topology;
  const RegionId region = topology.FindRegion(later.region)->id;
  std::vector<std::string> names;
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.replicas.contains(region)) continue;
    const bool is_lost = HasLostPartitions(placement, partitions);
    for (const topology::Namespace& space : topology.namespaces) {
      if (space.placement == placement.id && (is_lost || IsDatabaseLost(earlier, later, space)))
        names.push_back(space.name);
    }
  }
  return names;
}

}  // namespace meridian::cli
