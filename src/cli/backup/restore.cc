#include "cli/backup/restore.h"

#include <algorithm>
#include <bit>
#include <cstdio>
#include <deque>
#include <mutex>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "api/restore_plan.h"
#include "base/capability.h"
#include "base/hash.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/backup_upkeep.h"
#include "cli/backup/home_backup.h"
#include "cli/backup/home_restore.h"
#include "cli/backup/key_restore.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/patience.h"
#include "cli/backup/region_copies.h"
#include "cli/backup/region_layout.h"
#include "cli/backup/restore_lock.h"
#include "cli/backup/saved_revocations.h"
#include "cli/backup/shortfall.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/memory_governor.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

// The allocator is set up as in a server of this size. Otherwise it would give each page's buffers
// back to the kernel, and getting them again would take a third of the CPU.
constexpr std::uint64_t kRestoreAllocatorBytes = std::uint64_t{512} << 20;
// The writes of another region's restore may be on their way.
constexpr Duration kEarlierRestorePatience = std::chrono::seconds(30);

struct OpenBackup {
  BackupFolder folder;
  Manifest manifest;
  api::SavedRegion saved;
  std::size_t streams;
  bool is_empty = false;  // CheckBackup sets this.
};

int RestoreFailed(const Error& error, bool may_have_written) {
  const int exit_code = BackupFailed(error);
  if (!may_have_written) return exit_code;
  Complain("a part of the backup may have been restored");
  return exit_code == kExitUnavailable ? kExitMaybe : exit_code;
}

Result<api::SavedRegion> SavedRegionOf(const Manifest& manifest, const std::string& file) {
  api::SavedRegion saved{manifest.system, manifest.region, manifest.partitions, {}, false, {}};
  if (manifest.description && !file.empty()) {
    return Fail(ErrorCode::kInvalidArgument,
                "this backup holds its topology; leave --saved-topology out");
  }
  if (manifest.description) {
    saved.topology = manifest.description->topology;
    saved.has_own_topology = true;
  } else if (!file.empty()) {
    Result<topology::Topology> given = LoadTopology(file);
    if (!given) return Fail(ErrorCode::kInvalidArgument, given.error().message);
    saved.topology = std::move(*given);
  }
  return saved;
}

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

// Reads all of it, and notes which namespaces it has values of.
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

int ShowSavedTopology(const Manifest& manifest) {
  if (!manifest.description)
    return Complain("this backup was made by release 0.2, and holds no topology"), kExitNo;
  std::fputs(topology::WriteTopology(manifest.description->topology).c_str(), stdout);
  return kExitOk;
}

// Ids are all that connects a backup without names with the system, so the operator must see them.
void ShowMatchesById(const OpenBackup& backup, const api::RestorePlan& plan) {
  if (backup.saved.topology) return;
  std::printf("the backup has no names, so its ids are read as this system's:\n");
  for (const api::NamespaceMatch& match : plan.matches)
    std::printf("  id %u -> namespace %s\n", unsigned{match.saved.id.value},
                match.target.name.c_str());
}

std::vector<crdt::PartitionKey> PartitionsToRestore(const Manifest& manifest,
                                                    const api::RestorePlan& plan) {
  std::vector<crdt::PartitionKey> partitions = manifest.Partitions();
  std::erase_if(partitions, [&](crdt::PartitionKey one) { return !plan.Covers(one.placement); });
  return partitions;
}

int RestoreRows(const OpenBackup& backup, const api::RestorePlan& plan,
                const topology::Topology& target) {
  const topology::Region& region = *target.FindRegion(plan.region);
  std::deque<RegionCopies> copies;
  for (std::size_t i = 0; i < backup.streams; ++i)
    copies.emplace_back(target, region, &backup.folder.cap());
  NodeClaims claims;
  std::vector<std::uint64_t> rows_by_stream(backup.streams);
  const auto restore = [&](crdt::PartitionKey partition, std::size_t stream) -> Result<Done> {
    const auto keeps = [&](const crdt::RowKey& key) {
      return plan.Keeps(key.placement, key.space);
    };
    const Result<std::uint64_t> kept = copies[stream].Restore(
        backup.folder, SavedPartition::Of(backup.manifest, partition), keeps, claims);
    if (!kept) return kept.failure();
    rows_by_stream[stream] += *kept;
    return Done{};
  };
  const auto done =
      ForPartitions("restore " + region.name, PartitionsToRestore(backup.manifest, plan),
                    backup.streams, restore);
  if (!done) {
    return RestoreFailed(done.error(),
                         std::ranges::any_of(copies, &RegionCopies::may_have_written));
  }
  const std::uint64_t rows = std::reduce(rows_by_stream.begin(), rows_by_stream.end());
  std::printf(
      "%s holds the backup: %s rows at epoch %s\nstart its gateways; `meridian region check %s` "
      "says when it has the rest\n",
      region.name.c_str(), FormatCount(rows).c_str(), std::to_string(target.epoch.value).c_str(),
      region.name.c_str());
  return kExitOk;
}

// A system that was made anew from the same file has the same ids, and has deleted nothing. It is
// known by the fact that no region has seen any of the saved writes.
bool IsProvedNew(const topology::Topology& target, RegionId first, crdt::PartitionKey partition,
                 const crdt::SeenVector& saved) {
  const auto has_none = [&](RegionId region) {
    const auto seen = RegionCopies(target, *target.FindRegion(region)).SeenOf(partition);
    return seen && seen->Common(saved).empty();
  };
  return has_none(first) && std::ranges::all_of(target.FindPlacement(partition.placement)->replicas,
                                                [&](const auto& one) {
                                                  return one.first == first || has_none(one.first);
                                                });
}

int ReportWritten(const KeysRestored& figures) {
  std::printf("%s rewritten, %s unchanged, %s deleted since%s\n",
              FormatCount(figures.written).c_str(), FormatCount(figures.equal).c_str(),
              FormatCount(figures.left_deleted).c_str(),
              figures.left_deleted == 0 ? "" : " (--undelete brings them back)");
  if (figures.left_different != 0) {
    Complain(FormatCount(figures.left_different) +
             " have another value here, and were left unchanged; --namespace overwrites them");
  }
  if (figures.lost_siblings != 0) {
    Complain(FormatCount(figures.lost_siblings) +
             " had concurrent values, of which the policy lww keeps only one");
  }
  const std::string failed = FormatCount(figures.failed_keys) + " keys were not restored in full";
  if (figures.was_unavailable) {
    return RestoreFailed({ErrorCode::kIo, failed + "; run it again"}, figures.may_have_written);
  }
  if (figures.failed_keys != 0) Complain(failed);
  return figures.left_different + figures.lost_siblings + figures.failed_keys == 0 ? kExitOk
                                                                                   : kExitNo;
}

// The servers cannot tell these writes from others, so they are told.
void LogRestore(const topology::Region& region, const std::string& space) {
  if (const auto noted = NoteInAuditLog(region, {space}); !noted)
    Complain("the restore goes on without an entry in the audit log: " + noted.error().message);
}

std::size_t BytesOfRows(const WholeKeys& rows) {
  std::size_t bytes = 0;
  for (const auto& [key, row] : rows) bytes += key.size() + Encode(row).size();
  return bytes;
}

int WriteValues(const CommonOptions& common, RestoreOptions options, const OpenBackup& backup,
                const api::RestorePlan& plan, const topology::Topology& target,
                const RestoreLock& lock, bool adds) {
  options.region = target.FindRegion(plan.region)->name;
  options.allows_empty_key = true;
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  for (const api::NamespaceMatch& match : plan.matches) {
    LogRestore(*target.FindRegion(plan.region), match.target.name);
  }
  std::vector<crdt::PartitionKey> partitions = PartitionsToRestore(backup.manifest, plan);
  if (!options.key.empty()) {
    const auto bits = static_cast<unsigned>(std::countr_zero(backup.manifest.partitions));
    const PartitionId of_key = PartitionOf(TokenOf(plan.matches[0].saved.id, options.key), bits);
    std::erase_if(partitions, [&](crdt::PartitionKey one) { return one.partition != of_key; });
  }
  KeysRestored figures;
  std::optional<bool> is_new;  // The first partition with rows decides.
  const auto restore = [&](crdt::PartitionKey partition, std::size_t) {
    const auto write = [&](const crdt::SeenVector& seen, const WholeKeys& rows) -> Result<Done> {
      if (options.key.empty()) backup.folder.cap().Pace(BytesOfRows(rows));
      for (const api::NamespaceMatch& match : plan.matches) {
        if (match.saved.placement != partition.placement) continue;
        const bool fills = !options.is_of_keys || options.undeletes || !match.has_same_ids;
        if (!fills && !is_new) is_new = IsProvedNew(target, plan.region, partition, seen);
        const KeyRules rules{fills || *is_new, options.is_of_keys, adds};
        if (auto done = RestoreKeys(*session, lock, match, rows, rules, figures); !done)
          return done;
      }
      return Done{};
    };
    return ForWholeKeys(backup.folder, SavedPartition::Of(backup.manifest, partition), write);
  };
  const auto done = ForPartitions(
      "restore " + (options.is_of_keys ? options.space : options.region), partitions, 1, restore);
  if (!done) return RestoreFailed(done.error(), figures.may_have_written);
  if (options.is_of_keys &&
      figures.written + figures.equal + figures.left_deleted + figures.failed_keys == 0)
    return Complain("the backup has nothing of it in namespace " + options.space), kExitNo;
  return ReportWritten(figures);
}

// Nodes of release 0.5 grant no leases.
Result<std::unique_ptr<RestoreLock>> AwaitOtherRestores(const api::RestorePlan& plan,
                                                        const topology::Topology& target) {
  const std::optional<InForce> told = AskRegion(*target.FindRegion(plan.region));
  std::set<RegionId> regions{plan.region};
  for (const api::NamespaceMatch& match : plan.matches) {
    const topology::Placement& placement = *target.FindPlacement(match.target.placement);
    for (const auto& [id, copies] : placement.replicas) {
      if (placement.IsShared() && !target.IsAway(id) && !target.IsRemoved(id)) regions.insert(id);
    }
  }
  if (told && !Supports(told->format, Capability::kCommutingUpdates)) regions.clear();
  return RestoreLock::Take(target, {regions.begin(), regions.end()},
                           plan.matches.size() == 1 ? plan.matches.front().target.name : "");
}

// The backup is compared with one region's values. So a write that the region lacks is not undone,
// and an earlier restore that it lacks would be added to its counters once more.
int RestoreByWrites(const CommonOptions& common, const RestoreOptions& options,
                    const OpenBackup& backup, const api::RestorePlan& plan,
                    const topology::Topology& target) {
  const Result<std::unique_ptr<RestoreLock>> taken = AwaitOtherRestores(plan, target);
  if (!taken) return BackupFailed(taken.error());
  const RestoreLock& lock = **taken;
  const bool is_shared = std::ranges::any_of(plan.matches, [&](const api::NamespaceMatch& match) {
    return target.FindPlacement(match.target.placement)->IsShared();
  });
  const Duration patience = options.is_of_keys ? kCatchUpPatience : kEarlierRestorePatience;
  Backlog backlog = is_shared ? BacklogOf(target, plan.region, patience) : Backlog{};
  backlog.is_possible |= !lock.gaps().empty();
  backlog.reasons += lock.gaps();
  if (backlog.IsRuledOut()) return WriteValues(common, options, backup, plan, target, lock, true);
  const std::string& region = target.FindRegion(plan.region)->name;
  if (!options.is_of_keys && !options.forces) {
    Complain("no value was written, because counters would count twice if " + region +
             " lacks another region's restore. Start all gateways, and run this again." +
             backlog.reasons);
    return kExitUsage;
  }
  const int code = WriteValues(common, options, backup, plan, target, lock, options.forces);
  Complain("writes that " + region +
           " has not received are not undone; repeat this when `meridian region check` is safe" +
           (options.forces ? "." : ", or accept that with --force.") + backlog.reasons);
  return code == kExitOk && !options.forces ? kExitNo : code;
}

// What a restore by writes has added to a counter is a new increment. Saved rows count beside it,
// unless the system had them already and the restore has added only the difference.
Result<Done> RequireNoRewrites(const OpenBackup& backup, const api::RestorePlan& plan,
                               const topology::Topology& target) {
  const std::set<std::string> names = NamespacesRewrittenSince(target, backup.manifest.began_ms);
  for (const api::NamespaceMatch& match : plan.matches) {
    const auto file =
        std::ranges::find(backup.manifest.files, match.saved.placement,
                          [](const BackupFile& one) { return one.partition.placement; });
    if (!names.contains(match.target.name) || file == backup.manifest.files.end()) continue;
    FetchedFiles files(backup.folder);
    const auto seen = SeenByChain(files, SavedPartition::Of(backup.manifest, file->partition));
    if (!seen) return seen.failure();
    if (!IsProvedNew(target, plan.region, file->partition, *seen)) continue;
    return Fail(ErrorCode::kInvalidArgument,
                "namespace " + match.target.name +
                    " was restored into this new system by writes, so its counters would count "
                    "twice. Restore each namespace with --namespace, or accept that with --force");
  }
  return Done{};
}

// This comes before the rows, so that a revoked token can never read them.
Result<Done> RevokeAsSaved(const RestoreOptions& options, const Manifest& manifest,
                           const topology::Region& region) {
  if (!UsesCredentials(region)) return Done{};
  const Result<TokenIds> saved = SavedRevocationsAround(options.place, manifest);
  if (!saved) return saved.failure();
  if (!manifest.revoked && saved->empty())
    Complain("the backup holds no revocations; if no region has kept them, rotate the credentials");
  const auto count = RestoreRevocations(region, *saved);
  if (!count) return count.failure();
  if (*count != 0) std::printf("%zu tokens are revoked again\n", *count);
  return Done{};
}

// The tokens of one system mean nothing in another.
Result<Done> RevokeInSameSystem(const RestoreOptions& options, const Manifest& manifest,
                                const topology::Topology& target) {
  if (manifest.system != target.system) return Done{};
  const auto region = std::ranges::find_if(target.regions, [](const topology::Region& one) {
    return topology::Topology::Serves(one) && IsReachable(one);
  });
  return RevokeAsSaved(options, manifest,
                       region != target.regions.end() ? *region : target.regions.front());
}

int RestoreRegion(const CommonOptions& common, const RestoreOptions& options, OpenBackup& backup) {
  const auto file = FileOrComplain(common);
  if (!file) return kExitUsage;
  if (const int code = CheckBackup(backup); code != kExitOk) return code;
  const std::optional<BackupDescription>& description = backup.manifest.description;
  api::RestoredLayout layout =
      LayoutForRestore(*file, backup.saved, description ? description->format : kOldestFormat);
  const api::RestoreRequest request{options.region,
                                    {options.without.begin(), options.without.end()},
                                    AllRegionsAnswer(layout.layout.topology)};
  // A restore that is refused leaves the nodes as they are, so it is planned before they are told.
  Result<api::RestorePlan> plan = PlanRegionRestore(backup.saved, layout.layout.topology, request);
  if (!plan) return BackupFailed(plan.error());
  if (!layout.is_in_force) {
    std::printf("no node reports a topology, so the file's is used: epoch %s\n",
                std::to_string(layout.layout.epoch().value).c_str());
  }
  const Result<topology::Topology> target = GiveLayout(std::move(layout), plan->region);
  if (!target) return BackupFailed(target.error());
  plan = PlanRegionRestore(backup.saved, *target, request);
  if (!plan) return BackupFailed(plan.error());
  if (const auto done = RevokeAsSaved(options, backup.manifest, *target->FindRegion(plan->region));
      !done)
    return BackupFailed(done.error());
  const HomeRestoreTerms terms{backup.folder, backup.manifest, backup.saved, *target, options};
  CloseLostHomes(terms, plan->region);
  ShowMatchesById(backup, *plan);
  for (const std::string& name : options.without) std::printf("left out: %s\n", name.c_str());
  const bool is_by_rows = plan->method == api::RestoreMethod::kRows;
  if (!is_by_rows)
    std::printf("ids or partitions differ from the backup's, so its values are written by name\n");
  const auto is_safe =
      is_by_rows && !options.forces ? RequireNoRewrites(backup, *plan, *target) : Done{};
  if (!is_safe) return BackupFailed(is_safe.error());
  const int code = is_by_rows ? RestoreRows(backup, *plan, *target)
                              : RestoreByWrites(common, options, backup, *plan, *target);
  if (code != kExitOk && code != kExitNo) return code;
  return std::max(code, RestoreHomesOf(terms, plan->region));
}

int RestoreHome(const CommonOptions& common, const RestoreOptions& options,
                const OpenBackup& backup, const SavedHome& home) {
  const auto target = TopologyOrComplain(common);
  if (!target) return kExitUsage;
  if (const auto done = RevokeInSameSystem(options, backup.manifest, *target); !done)
    return BackupFailed(done.error());
  return RestoreNamedHome({backup.folder, backup.manifest, backup.saved, *target, options}, home);
}

int RestoreNamespace(const CommonOptions& common, const RestoreOptions& options,
                     const OpenBackup& backup) {
  const auto target = TopologyOrComplain(common);
  if (!target) return kExitUsage;
  const auto plan = PlanNamespaceRestore(backup.saved, *target, options.space, options.region);
  if (!plan) return BackupFailed(plan.error());
  ShowMatchesById(backup, *plan);
  if (const auto done = RevokeInSameSystem(options, backup.manifest, *target); !done)
    return BackupFailed(done.error());
  return RestoreByWrites(common, options, backup, *plan, *target);
}

// A backup that has lost its manifest cannot be told from one that was interrupted.
void WarnOfLaterRun(const BackupFolder& folder, std::uint64_t latest) {
  const Result<std::vector<std::uint64_t>> begun = NumberedDirectoriesOf(folder.store());
  if (!begun) return Complain("warning: " + begun.error().message);
  if (begun->empty() || begun->back() <= latest) return;
  Complain("warning: backup " + std::to_string(begun->back()) + " is incomplete, so backup " +
           std::to_string(latest) + " is used");
}

}  // namespace

int RequireRestorable(const BackupFolder& folder, std::uint64_t number, std::size_t streams) {
  Result<Manifest> manifest = folder.Open(number);
  if (!manifest) return UnreadableBackup(folder, manifest.error());
  OpenBackup backup{folder, std::move(*manifest), {}, streams};
  const int code = CheckBackup(backup);
  return backup.is_empty ? kExitNo : code;
}

int RestoreFromBackup(const CommonOptions& common, const RestoreOptions& options) {
  io::FitAllocatorTo(kRestoreAllocatorBytes, /*cores=*/1);
  const Result<BackupFolder> opened = OpenBackupPlace(options.place);
  if (!opened) return BackupFailed(opened.error());
  const BackupFolder& folder = *opened;
  const Result<std::uint64_t> latest = folder.Latest();
  if (!latest) return BackupFailed(latest.error());
  if (*latest == 0) return NoBackupIn(folder);
  const Result<bool> is_there = options.number == 0 ? true : folder.IsComplete(options.number);
  if (!is_there) return BackupFailed(is_there.error());
  if (!*is_there) {
    Complain("there is no backup " + std::to_string(options.number) + " in " + folder.path() +
             "; the latest is " + std::to_string(*latest));
    return kExitUsage;
  }
  if (options.undeletes && !options.is_of_keys)
    return Complain("--undelete requires --key or --namespace"), kExitUsage;
  Result<Manifest> manifest = folder.Open(options.number != 0 ? options.number : *latest);
  if (!manifest) return UnreadableBackup(folder, manifest.error());
  if (options.number == 0) WarnOfLaterRun(folder, *latest);
  if (options.shows_topology) return ShowSavedTopology(*manifest);
  Result<api::SavedRegion> saved = SavedRegionOf(*manifest, options.saved_topology);
  if (!saved) return BackupFailed(saved.error());
  const std::string only = options.is_of_keys ? options.space : "";
  if (const auto renamed = api::RenameSaved(*saved, options.renames, only); !renamed)
    return BackupFailed(renamed.error());
  OpenBackup backup{folder, std::move(*manifest), std::move(*saved), options.streams};
  if (options.only_checks) return CheckBackup(backup);
  if (const SavedHome* const home = NamedHome(backup.manifest, backup.saved, options))
    return RestoreHome(common, options, backup, *home);
  if (!options.home.empty())
    return Complain("the backup holds no home " + options.home + "; --check lists them"),
           kExitUsage;
  if (options.replaces)
    return Complain("--replace requires --home, or a --namespace of a saved home"), kExitUsage;
  return options.is_of_keys ? RestoreNamespace(common, options, backup)
                            : RestoreRegion(common, options, backup);
}

}  // namespace meridian::cli
