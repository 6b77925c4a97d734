#include "cli/backup/backup_check.h"

#include <algorithm>
#include <cstdio>
#include <mutex>
#include <set>
#include <utility>

#include "cli/backup/backup_upkeep.h"
#include "cli/backup/home_backup.h"
#include "cli/backup/partition_files.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/shortfall.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

// Returns how many rows the partition has, and adds the namespaces that it has values of.
Result<std::uint64_t> CheckPartition(const BackupFolder& folder, const SavedPartition& saved,
                                     std::set<NamespaceId>& filled) {
  const std::uint64_t now_ms = EpochMilliseconds(io::Now().wall);
  const auto is_value = [&](const crdt::Version& one) {
    return one.value && !one.HasExpired(now_ms);
  };
  FetchedFiles files(folder);
  const auto reader = PartitionReader::Open(files, saved);
  if (!reader) return reader.failure();
  std::uint64_t rows = 0;
  for (; const SavedRow* const row = (*reader)->row(); ++rows) {
    if (std::ranges::any_of(row->update.row.versions, is_value))
      filled.insert(row->update.key.space);
    if (const auto advanced = (*reader)->Advance(); !advanced) return advanced.failure();
  }
  return rows;
}

Result<Done> CheckHomes(const OpenBackup& backup) {
  if (!backup.manifest.description) return Done{};
  for (const SavedHome& home : backup.manifest.description->homes) {
    const auto skip = [](const auto&) { return Result<Done>(Done{}); };
    if (auto read = ReadSavedHome(backup.folder, backup.manifest.number, home, skip); !read)
      return read;
  }
  return Done{};
}

void ShowSavedParts(const BackupDescription& saved, const std::string& region_name) {
  const RegionId region = saved.topology.FindRegion(region_name)->id;
  for (const topology::Placement& placement : saved.topology.placements) {
    const auto home = std::ranges::find(saved.homes, placement.id, &SavedHome::placement);
    if (home != saved.homes.end()) {
      std::printf("it holds home %s: %s\n", placement.name.c_str(),
                  DescribeSavedHome(*home).c_str());
    } else if (placement.IsHome()) {
      std::printf("it holds nothing of home %s\n", placement.name.c_str());
    }
  }
  for (const std::string& line : NamespacesOutside(saved.topology, region))
    std::printf("it lacks %s\n", line.c_str());
}

}  // namespace

int CheckBackup(OpenBackup& backup) {
  const Manifest& manifest = backup.manifest;
  const std::vector<crdt::PartitionKey> partitions = manifest.Partitions();
  std::mutex mutex;
  std::uint64_t rows = 0;
  std::size_t rooted = 0;
  const auto count = [&](crdt::PartitionKey partition, std::size_t) -> Result<Done> {
    const SavedPartition saved = SavedPartition::Of(manifest, partition);
    std::set<NamespaceId> filled;
    const Result<std::uint64_t> counted = CheckPartition(backup.folder, saved, filled);
    if (!counted) return counted.failure();
    const std::scoped_lock lock(mutex);
    rows += *counted;
    rooted += saved.root ? 1U : 0U;
    for (const NamespaceId space : filled) backup.saved.filled.emplace(space, partition.placement);
    return Done{};
  };
  Result<Done> done = ForPartitions("check", partitions, backup.streams, count);
  if (done) done = CheckHomes(backup);
  if (!done) return UnreadableBackup(backup.folder, done.error());
  if (manifest.description) {
    for (const SavedHome& home : manifest.description->homes) rows += home.rows;
  }
  const Duration age = io::Now().wall - WallTime(std::chrono::milliseconds(manifest.began_ms));
  std::printf("backup %s of %s is intact: %s rows, made %s ago\n",
              std::to_string(manifest.number).c_str(), manifest.region.c_str(),
              FormatCount(rows).c_str(), FormatDuration(age).c_str());
  backup.is_empty = rows == 0;
  if (backup.is_empty)
    Complain("warning: this backup is empty; `meridian backup --list` shows all");
  if (manifest.description) ShowSavedParts(*manifest.description, manifest.region);
  if (manifest.revoked && !manifest.revoked->empty())
    std::printf("it holds %zu revocations of tokens\n", manifest.revoked->size());
  if (rooted == 0) {
    std::printf("verified checksums only: it holds no Merkle roots\n");
  } else if (rooted == partitions.size()) {
    std::printf("its rows match the Merkle roots of all %zu partitions\n", rooted);
  } else {
    std::printf("its rows match %zu Merkle roots; verified checksums only for %zu partitions\n",
                rooted, partitions.size() - rooted);
  }
  return kExitOk;
}

int RequireRestorable(const BackupFolder& folder, std::uint64_t number, std::size_t streams) {
  Result<Manifest> manifest = folder.Open(number);
  if (!manifest) return UnreadableBackup(folder, manifest.error());
  OpenBackup backup{folder, std::move(*manifest), {}, streams};
  const int code = CheckBackup(backup);
  return backup.is_empty ? kExitNo : code;
}

}  // namespace meridian::cli
