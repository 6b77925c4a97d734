#include "cli/backup/retention.h"

#include <ranges>
#include <set>

namespace meridian::cli {
namespace {

struct KeptBackups {
  std::uint64_t oldest = 0;  // This one and all later ones stay. It is 0 if there is no backup.
  std::set<std::string> files;
};

Result<KeptBackups> FindKeptBackups(const BackupFolder& folder,
                                    const std::vector<std::uint64_t>& numbers,
                                    const Retention& retention, WallTime now) {
  KeptBackups kept;
  const WallTime horizon = now - std::chrono::days(retention.days);
  std::uint32_t count = 0;
  for (const std::uint64_t number : std::views::reverse(numbers)) {
    const Result<Manifest> manifest = folder.Open(number);
    if (!manifest)
      return Fail(manifest.error().code, "nothing is pruned: " + manifest.error().message);
    kept.oldest = number;
    for (const BackupFile& file : manifest->files) kept.files.insert(NameOfFile(file));
    const WallTime began(std::chrono::milliseconds(manifest->began_ms));
    if (++count >= retention.count && (retention.days == 0 || began <= horizon)) break;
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
  std::set<std::uint64_t> staying;
  std::vector<std::string> manifests;
  for (const std::uint64_t number : *numbers) {
    if (number >= kept->oldest) {
      staying.insert(number);
    } else {
      manifests.push_back(NameIn(number, kManifestFile));
    }
  }
  if (const auto removed = folder.store().Remove(manifests); !removed) return removed.failure();
  const Result<std::vector<std::uint64_t>> directories = NumberedDirectoriesOf(folder.store());
  if (!directories) return directories.failure();
  Pruned pruned{manifests.size()};
  for (const std::uint64_t number : *directories) {
    if (number > numbers->back() || staying.contains(number)) continue;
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
