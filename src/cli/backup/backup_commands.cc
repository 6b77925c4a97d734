#include "cli/backup/backup_commands.h"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <mutex>

#include "cli/backup/home_backup.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/region_copies.h"
#include "cli/backup/region_layout.h"
#include "cli/backup/restore.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/file_lock.h"
#include "io/process/files.h"

namespace meridian::cli {
namespace {

struct BackupOptions {
  std::string directory;
  std::string region;
  bool is_full = false;
  bool omits_homes = false;
  std::size_t streams = kDefaultStreams;
};

std::vector<crdt::PartitionKey> PartitionsHeldBy(const topology::Topology& topology,
                                                 RegionId region) {
  std::vector<crdt::PartitionKey> partitions;
  for (const topology::Placement& placement : topology.placements) {
    if (placement.IsHome()) continue;
    for (std::uint16_t p = 0; placement.replicas.contains(region) && p < topology.partitions();
         ++p) {
      partitions.push_back({placement.id, {p}});
    }
  }
  return partitions;
}

bool IsHomeInUse(const topology::Topology& topology, const topology::Placement& placement) {
  return placement.IsHome() && std::ranges::count(topology.namespaces, placement.id,
                                                  &topology::Namespace::placement) != 0;
}

Result<Done> BackUpHomes(const BackupFolder& folder, Manifest& manifest,
                         const topology::Topology& topology) {
  const topology::Region& region = *topology.FindRegion(manifest.region);
  for (const topology::Placement& placement : topology.placements) {
    if (!IsHomeInUse(topology, placement) || !placement.replicas.contains(region.id)) continue;
    Result<SavedHome> saved = BackUpHome(folder, manifest.number, topology, region, placement);
    if (!saved) return saved.failure();
    manifest.description->homes.push_back(*std::move(saved));
  }
  return Done{};
}

// It also names the homes that the region's clients can use, and that the backup lacks.
void ShowHomes(const BackupDescription& saved, RegionId region) {
  for (const topology::Placement& placement : saved.topology.placements) {
    if (!IsHomeInUse(saved.topology, placement) || !saved.topology.MayEnter(placement.id, region))
      continue;
    const auto home = std::ranges::find(saved.homes, placement.id, &SavedHome::placement);
    std::string text = home != saved.homes.end() ? DescribeSavedHome(*home) : "left out";
    if (!placement.replicas.contains(region))
      text += "; it is in the backups of " + saved.topology.FindRegion(placement.home)->name;
    std::printf("home %s: %s\n", placement.name.c_str(), text.c_str());
  }
}

Result<Manifest> NextManifest(const BackupFolder& folder, const topology::Topology& topology,
                              const std::string& region, bool is_full) {
  const std::vector<std::uint64_t> numbers = folder.Numbers();
  Manifest next{numbers.empty() ? 1 : numbers.back() + 1,
                topology.system,
                region,
                topology.partitions(),
                EpochMilliseconds(io::Now().wall),
                {},
                BackupDescription{}};
  if (numbers.empty()) return next;
  const Result<Manifest> last = folder.Open(numbers.back());
  if (!last) return is_full ? next : last;
  if (last->system != next.system || last->region != region ||
      last->partitions != next.partitions) {
    return Fail(ErrorCode::kInvalidArgument, "the backups there are of region " + last->region +
                                                 " of system " + last->system +
                                                 "; choose another directory");
  }
  if (is_full) return next;
  next.files = last->files;
  if (last->description) next.description->roots = last->description->roots;
  return next;
}

// The topology is asked for again at the end, so that it names every namespace that has rows.
Result<Done> DescribeBackup(Manifest& manifest, const topology::Topology& began_under) {
  const topology::Region& region = *began_under.FindRegion(manifest.region);
  const Result<InForce> told = InForceIn(region);
  if (!told) return told.failure();
  const topology::Topology& now = told->topology;
  const auto is_renamed = [&](const topology::Namespace& space) {
    const topology::Namespace* const same_id = now.FindNamespace(space.id);
    return same_id != nullptr && same_id->name != space.name;
  };
  const auto is_gone = [&](const SavedHome& home) {
    return now.FindPlacement(home.placement) == nullptr;
  };
  if (std::ranges::any_of(began_under.namespaces, is_renamed) ||
      std::ranges::any_of(manifest.description->homes, is_gone) ||
      PartitionsHeldBy(now, region.id) != PartitionsHeldBy(began_under, region.id)) {
    return Fail(ErrorCode::kIo, "what the region holds has changed meanwhile; run it again");
  }
  manifest.description->format = told->format;
  manifest.description->topology = now;
  return Done{};
}

struct BackupTotals {
  std::uint64_t rows = 0;
  std::uint64_t written_bytes = 0;
};

Result<BackupTotals> BackUpPartitions(const BackupFolder& folder, Manifest& manifest,
                                      const topology::Topology& topology, std::size_t streams) {
  const topology::Region& region = *topology.FindRegion(manifest.region);
  std::deque<RegionCopies> copies;
  for (std::size_t i = 0; i < streams; ++i) copies.emplace_back(topology, region);
  std::mutex mutex;
  std::map<crdt::PartitionKey, BackedUp> results;
  const auto save = [&](crdt::PartitionKey partition, std::size_t stream) -> Result<Done> {
    PartitionBackup backup(folder, manifest.number, SavedPartition::Of(manifest, partition));
    Result<BackedUp> result = copies[stream].BackUp(partition, backup);
    if (!result) return result.failure();
    const std::scoped_lock lock(mutex);
    results.emplace(partition, std::move(*result));
    return Done{};
  };
  const auto done =
      ForPartitions("backup " + region.name, PartitionsHeldBy(topology, region.id), streams, save);
  if (!done) return done.failure();
  BackupTotals totals;
  // What the region has given up since would otherwise stay in the chain for ever.
  manifest.files.clear();
  manifest.description->roots.clear();
  for (const auto& [partition, result] : results) {
    manifest.files.insert(manifest.files.end(), result.saved.files.begin(),
                          result.saved.files.end());
    if (result.saved.root) manifest.description->roots.emplace(partition, *result.saved.root);
    totals.rows += result.rows;
    totals.written_bytes += result.written_bytes;
  }
  std::ranges::stable_sort(manifest.files, {}, &BackupFile::backup);
  return totals;
}

void AddStreamsOption(CLI::App& command, std::size_t& streams) {
  command.add_option("--streams", streams, "How many partitions are copied at a time (default 4)")
      ->check(CLI::Range(std::size_t{1}, kStreamsMax));
}

int BackUp(const CommonOptions& common, const BackupOptions& options) {
  const auto known = TopologyOrComplain(common);
  const topology::Region* const named = known ? RegionOrComplain(*known, options.region) : nullptr;
  if (named == nullptr) return kExitUsage;
  if (const auto made = io::MakeDirectories(options.directory); !made)
    return BackupFailed(made.error());
  const auto lock = io::FileLock::Take(options.directory + "/lock", [](io::Pid) {
    Complain("waiting for another backup into this directory");
  });
  if (!lock) return BackupFailed(lock.error());
  const Result<InForce> told = InForceIn(*named);
  if (!told) return BackupFailed(told.error());
  const topology::Topology* const topology = &told->everybody;
  const topology::Region* const region = RegionOrComplain(*topology, named->name);
  if (region == nullptr) return kExitUsage;
  const BackupFolder folder(options.directory);
  Result<Manifest> manifest = NextManifest(folder, *topology, region->name, options.is_full);
  if (!manifest) return BackupFailed(manifest.error());
  auto totals = BackUpPartitions(folder, *manifest, *topology, options.streams);
  if (!totals) return BackupFailed(totals.error());
  Result<Done> done = options.omits_homes ? Done{} : BackUpHomes(folder, *manifest, *topology);
  if (done) done = DescribeBackup(*manifest, *topology);
  if (done) done = folder.Complete(*manifest);
  if (!done) return BackupFailed(done.error());
  for (const SavedHome& home : manifest->description->homes) {
    totals->rows += home.rows;
    totals->written_bytes += home.stored_bytes;
  }
  std::printf("backup %s of %s: %s rows, %s written\n", std::to_string(manifest->number).c_str(),
              region->name.c_str(), FormatCount(totals->rows).c_str(),
              FormatBytes(totals->written_bytes).c_str());
  ShowHomes(*manifest->description, region->id);
  return kExitOk;
}

void AddBackupCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<BackupOptions>();
  CLI::App* backup = app.add_subcommand("backup", "Back up a region while it serves");
  backup
      ->add_option("DIR", options->directory,
                   "The backup directory; only changes since its last backup are added")
      ->required();
  backup->add_option("--region,-r", options->region,
                     "The region to back up (default: the topology's first)");
  backup->add_flag("--full", options->is_full,
                   "Make a full backup; earlier ones can then be removed");
  backup->add_flag("--without-homes", options->omits_homes,
                   "Leave out the homes, of which each backup otherwise holds a whole snapshot");
  AddStreamsOption(*backup, options->streams);
  backup->footer("Example:\n  meridian backup /backups/eu-west --region eu-west");
  backup->callback([&common, &exit_code, options] { exit_code = BackUp(common, *options); });
}

void AddRestoreCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<RestoreOptions>();
  CLI::App* restore =
      app.add_subcommand("restore", "Restore a region, a home, a namespace or a key from a backup");
  restore->add_option("DIR", options->directory, "A directory written by `meridian backup`")
      ->required();
  restore->add_option("--backup", options->number, "The backup's number (default: the latest)")
      ->check(CLI::PositiveNumber);
  restore->add_option("--region,-r", options->region,
                      "The target region (default: the one that was backed up)");
  auto* space = restore->add_option(
      "--namespace,-n", options->space,
      "Restore only this namespace, as new writes that replicate to all regions");
  auto* key = restore->add_option("--key", options->key, "Restore only this key, as a new write")
                  ->check([](const std::string& text) {
                    return std::string(text.empty() ? "is empty" : "");
                  });
  restore->add_option("--home", options->home, "Restore only this home, from the backup's snapshot")
      ->excludes(space, key);
  restore->add_flag("--replace", options->replaces,
                    "Erase the keys that a home's databases have, instead of refusing");
  restore->add_flag("--undelete", options->undeletes,
                    "With --key or --namespace: also restore data deleted since the backup");
  restore
      ->add_option("--without", options->without, "Skip a namespace that cannot be restored here")
      ->allow_extra_args(false)
      ->excludes(space, key);
  restore
      ->add_option("--renamed", options->renames,
                   "OLD=NEW: a saved namespace has another name here")
      ->allow_extra_args(false);
  restore->add_option("--saved-topology", options->saved_topology,
                      "The topology file that a backup of release 0.2 was made under");
  auto* check = restore->add_flag(
      "--check", options->only_checks,
      "Only compare the backup with its checksums and Merkle roots; exit code 1 if it is damaged");
  restore->add_flag("--show-topology", options->shows_topology, "Only print the backup's topology")
      ->excludes(check, space, key);
  AddStreamsOption(*restore, options->streams);
  restore->footer(
      "Restoring a region undoes nothing that any region knows of, and can be "
      "repeated.\nExamples:\n  meridian restore /backups/eu-west\n  meridian restore "
      "/backups/eu-west --key cart --undelete");
  restore->callback([&common, &exit_code, options, space, key] {
    options->is_of_keys = space->count() + key->count() != 0;
    exit_code = RestoreFromBackup(common, *options);
  });
}

}  // namespace

void AddBackupCommands(CLI::App& app, const CommonOptions& common, int& exit_code) {
  AddBackupCommand(app, common, exit_code);
  AddRestoreCommand(app, common, exit_code);
}

}  // namespace meridian::cli
