#include "cli/backup/restore.h"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <numeric>
#include <optional>
#include <utility>

#include "api/restore_plan.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/backup_check.h"
#include "cli/backup/backup_upkeep.h"
#include "cli/backup/home_restore.h"
#include "cli/backup/moved_since.h"
#include "cli/backup/open_backup.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/region_copies.h"
#include "cli/backup/region_layout.h"
#include "cli/backup/restore_by_writes.h"
#include "cli/backup/saved_revocations.h"
#include "cli/database_namespaces.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "io/process/memory_governor.h"
#include "topology/topology_writer.h"

namespace meridian::cli {
namespace {

// The allocator is set up as in a server of this size. Otherwise it would give each page's buffers
// back to the kernel, and getting them again would take a third of the CPU.
constexpr std::uint64_t kRestoreAllocatorBytes = std::uint64_t{512} << 20;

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
      "%s holds the backup: %s rows at epoch %s\nonce its gateways run, `meridian region check "
      "%s` says when it has the rest\n",
      region.name.c_str(), FormatCount(rows).c_str(), std::to_string(target.epoch.value).c_str(),
      region.name.c_str());
  return kExitOk;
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
  const auto is_whole = plan->method == api::RestoreMethod::kRows && !options.forces
                            ? RequireMovedKeysElsewhere(backup, *plan, layout.layout.topology)
                            : Done{};
  if (!is_whole) return BackupFailed(is_whole.error());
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
                              : RestoreByWrites({common, options, backup, *plan, *target});
  if (code != kExitOk && code != kExitNo) return code;
  return std::max(code, RestoreHomesOf(terms, plan->region));
}

int RestoreHome(const CommonOptions& common, const RestoreOptions& options,
                const OpenBackup& backup, const SavedHome& home) {
  if (options.is_exact || options.is_dry_run || !options.pattern.empty()) {
    Complain("namespace " + options.space + " is in a home, which is restored only as a whole; " +
             "--match, --exact and --dry-run are for merged namespaces");
    return kExitUsage;
  }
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
  const auto is_safe =
      options.is_exact ? RequireSameKeyRange(backup.saved, *target, plan->matches.front()) : Done{};
  if (!is_safe) return BackupFailed(is_safe.error());
  const ValueRestoreTerms terms{common, options, backup, *plan, *target};
  if (const std::optional<int> code = EndAfterPreview(terms)) return *code;
  if (const auto done = RevokeInSameSystem(options, backup.manifest, *target); !done)
    return BackupFailed(done.error());
  return RestoreByWrites(terms);
}

// A backup that has lost its manifest cannot be told from one that was interrupted.
void WarnOfLaterRun(const BackupFolder& folder, std::uint64_t latest) {
  const Result<std::vector<std::uint64_t>> begun = NumberedDirectoriesOf(folder.store());
  if (!begun) return Complain("warning: " + begun.error().message);
  if (begun->empty() || begun->back() <= latest) return;
  Complain("warning: backup " + std::to_string(begun->back()) + " is incomplete, so backup " +
           std::to_string(latest) + " is used");
}

// A key or pattern is looked for in the namespace that had its prefix, unless the operator matches
// the names.
std::string SavedNamespaceFor(const RestoreOptions& options, const api::SavedRegion& saved) {
  const topology::Namespace* const named =
      saved.topology ? saved.topology->FindNamespace(options.space) : nullptr;
  if (named == nullptr || !options.renames.empty()) return options.space;
  if (!options.key.empty()) return NamespaceOfKey(*saved.topology, named->id, options.key).name;
  const topology::Namespace& of_pattern =
      NamespaceOfKey(*saved.topology, named->id, options.PrefixOfPattern());
  return of_pattern.prefixes.empty() ? options.space : of_pattern.name;
}

}  // namespace

int RestoreFromBackup(const CommonOptions& common, RestoreOptions options) {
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
  if ((options.undeletes || options.is_exact || options.is_dry_run) && !options.is_of_keys) {
    Complain("--undelete, --exact and --dry-run require --key, --match or --namespace");
    return kExitUsage;
  }
  Result<Manifest> manifest = folder.Open(options.number != 0 ? options.number : *latest);
  if (!manifest) return UnreadableBackup(folder, manifest.error());
  if (options.number == 0) WarnOfLaterRun(folder, *latest);
  if (options.shows_topology) return ShowSavedTopology(*manifest);
  Result<api::SavedRegion> saved = SavedRegionOf(*manifest, options.saved_topology);
  if (!saved) return BackupFailed(saved.error());
  options.space = SavedNamespaceFor(options, *saved);
  const std::string only = options.is_of_keys ? options.space : "";
  if (const auto renamed = api::RenameSaved(*saved, options.renames, only); !renamed)
    return BackupFailed(renamed.error());
  OpenBackup backup{folder, std::move(*manifest), std::move(*saved), options.streams};
  if (options.only_checks) return CheckBackup(backup);
  if (const SavedHome* const home = NamedHome(backup.manifest, backup.saved, options))
    return RestoreHome(common, options, backup, *home);
  if (!options.home.empty())
    return Complain("the backup holds no home " + options.home +
                    "; --check lists its homes, and --backup N takes an earlier one"),
           kExitUsage;
  if (options.replaces)
    return Complain("--replace requires --home, or a --namespace of a saved home"), kExitUsage;
  return options.is_of_keys ? RestoreNamespace(common, options, backup)
                            : RestoreRegion(common, options, backup);
}

}  // namespace meridian::cli
