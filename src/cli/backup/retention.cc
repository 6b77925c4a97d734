#include "cli/backup/retention.h"

#include <algorithm>
#include <ranges>
#include <set>

namespace meridian::cli {
namespace {

std::set<PlacementId> HomesOf(const Manifest& manifest) {
  std::set<PlacementId> homes;
  for (const topology::Placement& placement : manifest.description->topology.placements) {
    if (placement.IsHome()) homes.insert(placement.id);
  }
  return homes;
}

bool HasHome(const Manifest& manifest, PlacementId home) {
  return manifest.description &&
         std::ranges::count(manifest.description->homes, home, &SavedHome::placement) != 0;
}

struct KeptBackups {
  void Add(const Manifest& manifest) {
    if (numbers.empty() && manifest.description) lacking_homes = HomesOf(manifest);
    numbers.insert(manifest.number);
    for (const BackupFile& file : manifest.files) files.insert(NameOfFile(file));
    std::erase_if(lacking_homes, [&](PlacementId home) { return HasHome(manifest, home); });
  }

  std::set<std::uint64_t> numbers;
  std::set<std::string> files;
  std::set<PlacementId> lacking_homes;  // The system has these, but no kept backup does.
};

// The backups that the retention keeps may all have been made without the homes.
Result<KeptBackups> FindKeptBackups(const BackupFolder& folder,
                                    const std::vector<std::uint64_t>& numbers,
                                    const Retention& retention, WallTime now) {
  KeptBackups kept;
  const WallTime horizon = now - std::chrono::days(retention.days);
  bool is_retained = true;
  for (const std::uint64_t number : std::views::reverse(numbers)) {
    if (!is_retained && kept.lacking_homes.empty()) break;
    const Result<Manifest> manifest = folder.Open(number);
    if (!manifest && !is_retained && manifest.error().code == ErrorCode::kCorrupt) continue;
    if (!manifest)
      return Fail(manifest.error().code, "nothing is pruned: " + manifest.error().message);
    const auto has_home = [&](PlacementId home) { return HasHome(*manifest, home); };
    if (is_retained || std::ranges::any_of(kept.lacking_homes, has_home)) kept.Add(*manifest);
    const WallTime began(std::chrono::milliseconds(manifest->began_ms));
    if (kept.numbers.size() >= retention.count && (retention.days == 0 || began <= horizon))
      is_retained = false;
  }
  return kept;
}

// Returns how many bytes that frees.
Result<std::uint64_t> ClearDirectory(const BackupFolder& folder, std::uint64_t number,
                                     const std::set<std::string>& spared) {
  const Result<std::vector<StoredFile>> files = folder.FilesOf(number);
  if (!files) return files.failure();
  std::vector<std::string> names;
  std::uint64_t bytes = 0;
  for (const StoredFile& file : *files) {
    std::string name = NameIn(number, file.name);
    if (spared.contains(name)) continue;
    names.push_back(std::move(name));
    bytes += file.bytes;
  }
  if (const auto removed = folder.store().Remove(names); !removed) return removed.failure();
  return bytes;
}

}  // namespace

Result<Pruned> PruneBackups(const BackupFolder& folder, const Retention& retention, WallTime now) {
  const Result<std::vector<std::uint64_t>> numbers = folder.Numbers();
  if (!numbers) return numbers.failure();
  if (numbers->empty()) return Pruned{};
  const Result<KeptBackups> kept = FindKeptBackups(folder, *numbers, retention, now);
  if (!kept) return kept.failure();
  std::vector<std::string> manifests;
  for (const std::uint64_t number : *numbers) {
    if (!kept->numbers.contains(number)) manifests.push_back(NameIn(number, kManifestFile));
  }
  if (const auto removed = folder.store().Remove(manifests); !removed) return removed.failure();
  const Result<std::vector<std::uint64_t>> directories = NumberedDirectoriesOf(folder.store());
  if (!directories) return directories.failure();
  Pruned pruned{manifests.size()};
  for (const std::uint64_t number : *directories) {
    if (number > numbers->back() || kept->numbers.contains(number)) continue;
    const Result<std::uint64_t> bytes = ClearDirectory(folder, number, kept->files);
    if (!bytes) return bytes.failure();
    pruned.bytes += *bytes;
  }
  return pruned;
}

Result<Done> AbandonBackup(const BackupFolder& folder, std::uint64_t number) {
  const Result<std::uint64_t> bytes = ClearDirectory(folder, number, {NameIn(number, kClaimFile)});
  if (!bytes) return bytes.failure();
  return Done{};
}

}  // namespace meridian::cli
