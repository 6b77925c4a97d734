#include "cli/backup/backup.h"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <mutex>
#include <utility>

#include "base/capability.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/backup_upkeep.h"
#include "cli/backup/bucket_store.h"
#include "cli/backup/home_backup.h"
#include "cli/backup/home_progress.h"
#include "cli/backup/lost_data.h"
#include "cli/backup/moved_since.h"
#include "cli/backup/patience.h"
#include "cli/backup/region_copies.h"
#include "cli/backup/region_layout.h"
#include "cli/backup/shortfall.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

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
    std::optional<HomeProgress> progress = ProgressOfHome(topology, placement);
    if (progress) manifest.description->progress.push_back(*std::move(progress));
    Result<SavedHome> saved = BackUpHome(folder, manifest.number, topology, region, placement);
    if (!saved) return saved.failure();
    manifest.description->homes.push_back(*std::move(saved));
  }
  return Done{};
}

// Names the homes that the backup has, and all that it lacks.
void ShowCoverage(const BackupDescription& saved, RegionId region) {
  for (const topology::Placement& placement : saved.topology.placements) {
    if (!IsHomeInUse(saved.topology, placement) || !placement.replicas.contains(region)) continue;
    const auto home = std::ranges::find(saved.homes, placement.id, &SavedHome::placement);
    const std::string text = home != saved.homes.end() ? DescribeSavedHome(*home) : "left out";
    std::printf("home %s: %s\n", placement.name.c_str(), text.c_str());
  }
  for (const std::string& line : NamespacesOutside(saved.topology, region))
    std::printf("left out: %s\n", line.c_str());
}

// Only --region chooses a part of the system.
Result<Done> RequireEveryNamespace(const topology::Topology& topology,
                                   const topology::Region& region) {
  const std::vector<std::string> lacking = NamespacesOutside(topology, region.id);
  if (lacking.empty()) return Done{};
  std::string text = "nothing is saved, because a backup of " + region.name + " would lack:";
  for (const std::string& line : lacking) text += "\n" + line;
  const auto whole = std::ranges::find_if(topology.regions, [&](const topology::Region& other) {
    return NamespacesOutside(topology, other.id).empty();
  });
  text += whole != topology.regions.end()
              ? "\n`--region " + whole->name + "` has every namespace"
              : "\nback up enough regions with --region, each into a directory of its own";
  return Fail(ErrorCode::kInvalidArgument, text);
}

struct BackupRun {
  Manifest next;
  std::optional<Manifest> last;    // This is the latest backup, if there is one that can be read.
  SavedWritesByPartition fates{};  // These are of the writes that `last` holds.
};

Result<BackupRun> PlanRun(const BackupFolder& folder, const topology::Topology& topology,
                          const std::string& region, bool is_full) {
  const Result<std::uint64_t> latest = folder.Latest();
  if (!latest) return latest.failure();
  Manifest next{*latest + 1,
                topology.system,
                region,
                topology.partitions(),
                EpochMilliseconds(io::Now().wall),
                {},
                BackupDescription{}};
  if (*latest == 0) return BackupRun{next};
  const Result<Manifest> last = folder.Open(*latest);
  if (!last) {
    const ErrorCode code = last.error().code;
    if (!is_full || code == ErrorCode::kInvalidArgument || code == ErrorCode::kIo)
      return last.failure();
    return BackupRun{next};
  }
  if (last->system != next.system || last->region != region ||
      last->partitions != next.partitions) {
    return Fail(ErrorCode::kInvalidArgument, "the backups there are of region " + last->region +
                                                 " of system " + last->system +
                                                 "; check --region, or choose another directory");
  }
  if (!is_full) {
    next.files = last->files;
    if (last->description) next.description->roots = last->description->roots;
  }
  return BackupRun{next, *last};
}

// It takes the number that follows the latest backup's, which the store may raise.
Result<Done> ClaimNumber(const BackupFolder& folder, Manifest& manifest) {
  const Result<std::uint64_t> number = folder.store().Claim(manifest.number);
  const Result<std::uint64_t> latest = number ? folder.Latest() : number;
  if (!latest) return latest.failure();
  if (*latest + 1 != manifest.number)
    return Fail(ErrorCode::kIo, "another backup has just ended there; run this again");
  manifest.number = *number;
  return Done{};
}

// The topology is asked for again at the end, so that it names every namespace that has rows.
Result<Done> DescribeBackup(Manifest& manifest, const topology::Topology& began_under) {
  const topology::Region& region = *began_under.FindRegion(manifest.region);
  const Result<InForce> told = InForceIn(region);
  if (!told) return told.failure();
  const topology::Topology& now = told->topology;
  if (auto still = RequireNoMoveSince(began_under, now); !still) return still;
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
  if (!Supports(told->format, Capability::kClosingLostHomes)) manifest.description->progress = {};
  manifest.description->topology = now;
  if (!UsesCredentials(region)) return Done{};
  Result<TokenIds> revoked = RevocationsIn(region);
  if (!revoked) return revoked.failure();
  manifest.revoked = std::move(*revoked);
  return Done{};
}

struct BackupTotals {
  std::uint64_t rows = 0;
  std::uint64_t written_bytes = 0;
};

Result<BackupTotals> BackUpPartitions(const BackupFolder& folder, BackupRun& run,
                                      const topology::Topology& topology, std::size_t streams) {
  Manifest& manifest = run.next;
  const topology::Region& region = *topology.FindRegion(manifest.region);
  std::deque<RegionCopies> copies;
  for (std::size_t i = 0; i < streams; ++i) copies.emplace_back(topology, region, &folder.cap());
  std::mutex mutex;
  std::map<crdt::PartitionKey, BackedUp> results;
  const auto save = [&](crdt::PartitionKey partition, std::size_t stream) -> Result<Done> {
    PartitionBackup backup(folder, manifest.number, SavedPartition::Of(manifest, partition));
    Result<BackedUp> result = copies[stream].BackUp(partition, backup);
    if (!result) return result.failure();
    const crdt::SeenVector seen = std::exchange(result->seen, {});
    const Result<SavedWrites> fate =
        run.last ? FateOfSavedWrites(backup.files(), SavedPartition::Of(*run.last, partition), seen)
                 : SavedWrites::kNone;
    if (!fate) return fate.failure();
    const std::scoped_lock lock(mutex);
    run.fates.emplace(partition, *fate);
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

// Warns if the region is not known to be up to date.
Backlog WarnIfStale(const topology::Topology& topology, RegionId id) {
  Backlog backlog = BacklogOf(topology, id, kCatchUpPatience);
  if (!backlog.IsRuledOut()) {
    Complain("warning: this backup of " + topology.FindRegion(id)->name +
             (backlog.is_known ? " is stale." : " may be stale.") + backlog.reasons);
  }
  return backlog;
}

// A schedule that runs between a loss and its restore must not bury the backups that are needed.
Result<Done> CheckForLoss(const BackupRun& run, bool accepts_loss) {
  if (!run.last) return Done{};
  const std::vector<std::string> lost = NamespacesLostSince(*run.last, run.next, run.fates);
  if (lost.empty()) return Done{};
  const std::string number = std::to_string(run.last->number);
  std::string text = run.next.region + " has lost writes that backup " + number + " holds of";
  for (const std::string& name : lost) text += (name == lost.front() ? " " : ", ") + name;
  if (!accepts_loss) {
    return Fail(ErrorCode::kInvalidArgument,
                text + ", so nothing is saved or pruned. Restore the region. To give that data " +
                    "up, make one backup with --accept-loss");
  }
  Complain("warning: " + text + "; `restore` now needs --backup " + number + " for them");
  return Done{};
}

// Writes all files of the backup, the manifest last.
Result<BackupTotals> WriteBackup(const BackupFolder& folder, BackupRun& run,
                                 const topology::Topology& topology, const BackupOptions& options) {
  Manifest& manifest = run.next;
  Result<BackupTotals> totals = BackUpPartitions(folder, run, topology, options.streams);
  Result<Done> done = totals ? Result<Done>(Done{}) : totals.failure();
  if (done && !options.omits_homes) done = BackUpHomes(folder, manifest, topology);
  if (done) done = DescribeBackup(manifest, topology);
  if (done) done = CheckForLoss(run, options.accepts_loss);
  if (!done) {
    // What cannot be removed now is left to pruning.
    static_cast<void>(AbandonBackup(folder, manifest.number));
    return done.failure();
  }
  if (const auto completed = folder.Complete(manifest); !completed) return completed.failure();
  for (const SavedHome& home : manifest.description->homes) {
    totals->rows += home.rows;
    totals->written_bytes += home.stored_bytes;
  }
  return totals;
}

// A backup that is not good must neither silence the alert nor push good ones out.
int FollowUp(const BackupFolder& folder, const topology::Topology& topology,
             const topology::Region& region, const BackupOptions& options, bool is_good) {
  const Retention& retention = options.retention;
  if (!is_good) {
    if (retention.IsSet()) Complain("nothing is pruned after a stale or empty backup");
    return retention.IsSet() ? kExitNo : kExitOk;
  }
  const auto is_omitted = [&](const topology::Placement& one) {
    return options.omits_homes && IsHomeInUse(topology, one) && one.replicas.contains(region.id);
  };
  const auto noted = NoteGoodBackup(region, std::ranges::any_of(topology.placements, is_omitted));
  if (!noted)
    Complain("the nodes go on reporting the age of an earlier backup: " + noted.error().message);
  return retention.IsSet() ? PruneAndReport(folder, retention) : kExitOk;
}

int BackUp(const CommonOptions& common, const BackupOptions& options, const BackupFolder& folder) {
  const auto known = TopologyOrComplain(common);
  const topology::Region* const named = known ? RegionOrComplain(*known, options.region) : nullptr;
  if (named == nullptr) return kExitUsage;
  if (const auto locked = folder.store().Lock(); !locked) return BackupFailed(locked.error());
  const Result<InForce> told = InForceIn(*named);
  if (!told) {
    const int code = BackupFailed(told.error());
    if (options.region.empty() && known->regions.size() > 1)
      Complain("--region NAME backs up another region");
    return code;
  }
  const topology::Topology& topology = told->everybody;
  const topology::Region* const region = RegionOrComplain(topology, named->name);
  if (region == nullptr) return kExitUsage;
  if (const auto still = RequireNoMove(topology); !still) return BackupFailed(still.error());
  const bool is_of_system = options.region.empty();
  if (const auto whole = is_of_system ? RequireEveryNamespace(topology, *region) : Done{}; !whole)
    return BackupFailed(whole.error());
  Result<BackupRun> run = PlanRun(folder, topology, region->name, options.is_full);
  if (!run) return BackupFailed(run.error());
  const Manifest& manifest = run->next;
  if (const auto claimed = ClaimNumber(folder, run->next); !claimed)
    return BackupFailed(claimed.error());
  const Backlog backlog = WarnIfStale(topology, region->id);
  const Result<BackupTotals> totals = WriteBackup(folder, *run, topology, options);
  if (!totals && totals.error().code == ErrorCode::kCorrupt) {
    // Files that are missing may have been pruned by a run that has overtaken this one.
    if (const auto alone = folder.store().Confirm(); !alone) return BackupFailed(alone.error());
  }
  if (!totals) return BackupFailed(totals.error());
  std::printf("backup %s of %s: %s rows, %s written\n", std::to_string(manifest.number).c_str(),
              region->name.c_str(), FormatCount(totals->rows).c_str(),
              FormatBytes(totals->written_bytes).c_str());
  ShowCoverage(*manifest.description, region->id);
  if (totals->rows == 0) Complain("warning: this backup of " + region->name + " is empty");
  const int code =
      FollowUp(folder, topology, *region, options, !backlog.is_known && totals->rows != 0);
  if (!is_of_system || backlog.IsRuledOut()) return code;
  Complain("it may lack writes of other regions; --region " + region->name + " accepts that");
  return kExitNo;
}

}  // namespace

int RunBackupCommand(const CommonOptions& common, const BackupOptions& options) {
  if (options.only_prunes && !options.retention.IsSet())
    return Complain("--prune requires --keep or --keep-days"), kExitUsage;
  const Result<BackupFolder> folder = OpenBackupPlace(options.place);
  if (!folder) return BackupFailed(folder.error());
  if (options.only_lists) return ListBackups(*folder);
  if (options.only_prunes) return OnlyPrune(*folder, options.retention, options.streams);
  if (IsBucketUrl(folder->path()) && !options.place.key_file && !options.is_unencrypted) {
    Complain(
        "nothing is saved, because whoever can read the bucket could read all data; pass "
        "--encryption-key FILE, or --unencrypted. A key needs a prefix without unencrypted "
        "backups");
    return kExitUsage;
  }
  return BackUp(common, options, *folder);
}

}  // namespace meridian::cli
