#include "cli/backup/restore_by_writes.h"

#include <algorithm>
#include <bit>
#include <cstdio>
#include <optional>
#include <set>

#include "api/admin_event.h"
#include "base/capability.h"
#include "base/hash.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/key_restore.h"
#include "cli/backup/moved_keys_filter.h"
#include "cli/backup/moved_since.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/patience.h"
#include "cli/backup/region_copies.h"
#include "cli/backup/restore_lock.h"
#include "cli/backup/shortfall.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

// The writes of another region's restore may be on their way.
constexpr Duration kEarlierRestorePatience = std::chrono::seconds(30);
constexpr const char* kFromDigest = ", from a backup with the digest ";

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

// Returns false if the backup has no rows of the namespace's placement.
Result<bool> IsNewToNamespace(const OpenBackup& backup, const api::NamespaceMatch& match,
                              RegionId region, const topology::Topology& target) {
  const auto file =
      std::ranges::find(backup.manifest.files, match.saved.placement,
                        [](const BackupFile& one) { return one.partition.placement; });
  if (file == backup.manifest.files.end()) return false;
  FetchedFiles files(backup.folder);
  const auto seen = SeenByChain(files, SavedPartition::Of(backup.manifest, file->partition));
  if (!seen) return seen.failure();
  return IsProvedNew(target, region, file->partition, *seen);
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

std::string LoggedDetailOf(const std::string& note) {
  return api::ActionOf(api::NoteRestore{note}).value_or(api::AdminAction{}).detail;
}

// The digest is the same for backups that hold the same versions of the namespace's placement.
std::string NoteOfOrigin(const Manifest& manifest, const api::NamespaceMatch& match) {
  std::uint64_t digest = 0;
  for (const crdt::PartitionKey partition : manifest.Partitions()) {
    if (partition.placement == match.saved.placement)
      digest += manifest.RootOf(partition).value_or(manifest.began_ms);
  }
  return match.target.name + kFromDigest + std::to_string(digest);
}

// Values that are written by name do not merge with those of another backup, so what only one of
// the two has as deleted would return. Returns the names of the namespaces that it takes out.
std::string TakeOutRestored(const Manifest& manifest, const topology::Topology& target,
                            api::RestorePlan& plan) {
  const std::set<std::string> logged = RestoresLoggedSince(target, manifest.began_ms);
  std::string names;
  std::erase_if(plan.matches, [&](const api::NamespaceMatch& match) {
    const std::string of_any = LoggedDetailOf(match.target.name + kFromDigest);
    const std::string of_this = LoggedDetailOf(NoteOfOrigin(manifest, match));
    const auto is_of_another = [&](const std::string& detail) {
      return detail.starts_with(of_any) && detail != of_this;
    };
    if (std::ranges::none_of(logged, is_of_another)) return false;
    names += (names.empty() ? "" : ", ") + match.target.name;
    return true;
  });
  return names;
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
  options.follows_prefixes = false;
  // The default namespace may be in a home, for which there is no session.
  if (!plan.matches.empty()) options.space = plan.matches.front().target.name;
  const auto session = Session::Open(common, options);
  if (!session) return kExitUsage;
  for (const api::NamespaceMatch& match : plan.matches) {
    LogRestore(*target.FindRegion(plan.region), match.target.name);
    if (!options.is_of_keys)
      LogRestore(*target.FindRegion(plan.region), NoteOfOrigin(backup.manifest, match));
  }
  std::vector<crdt::PartitionKey> partitions = PartitionsToRestore(backup.manifest, plan);
  if (!options.key.empty()) {
    const auto bits = static_cast<unsigned>(std::countr_zero(backup.manifest.partitions));
    const PartitionId of_key = PartitionOf(TokenOf(plan.matches[0].saved.id, options.key), bits);
    std::erase_if(partitions, [&](crdt::PartitionKey one) { return one.partition != of_key; });
  }
  KeysRestored figures;
  MovedKeysFilter moved(target, options.key);
  std::optional<bool> is_new;  // The first partition with rows decides.
  const auto restore = [&](crdt::PartitionKey partition, std::size_t) {
    const auto write = [&](const crdt::SeenVector& seen, const WholeKeys& rows) -> Result<Done> {
      if (options.key.empty()) backup.folder.cap().Pace(BytesOfRows(rows));
      for (const api::NamespaceMatch& match : plan.matches) {
        if (match.saved.placement != partition.placement) continue;
        const bool fills = !options.is_of_keys || options.undeletes || !match.has_same_ids;
        if (!fills && !is_new) is_new = IsProvedNew(target, plan.region, partition, seen);
        const KeyRules rules{fills || *is_new, options.is_of_keys, adds};
        const std::optional<WholeKeys> served = moved.ServedOf(rows, match);
        auto done = RestoreKeys(*session, lock, match, served ? *served : rows, rules, figures);
        if (!done) return done;
      }
      return Done{};
    };
    return ForWholeKeys(backup.folder, SavedPartition::Of(backup.manifest, partition), write);
  };
  const auto done = ForPartitions(
      "restore " + (options.is_of_keys ? options.space : options.region), partitions, 1, restore);
  if (!done) return RestoreFailed(done.error(), figures.may_have_written);
  if (moved.Report()) return std::max<int>(ReportWritten(figures), kExitNo);
  if (options.is_of_keys &&
      figures.written + figures.equal + figures.left_deleted + figures.failed_keys == 0)
    return Complain("the backup has nothing of it in namespace " + options.space), kExitNo;
  return ReportWritten(figures);
}

int WriteRegion(const CommonOptions& common, const RestoreOptions& options,
                const OpenBackup& backup, api::RestorePlan plan, const topology::Topology& target,
                const RestoreLock& lock) {
  const std::string left = options.forces ? "" : TakeOutRestored(backup.manifest, target, plan);
  const int code = WriteValues(common, options, backup, plan, target, lock, true);
  if (left.empty()) return code;
  Complain("not restored, because a backup with other contents was written there by name: " + left +
           ". Backups do not merge that way, so deleted keys could return. Accept that with "
           "--force, or restore both into a system with their own topology and back that up");
  return std::max<int>(code, kExitNo);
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

}  // namespace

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
  if (backlog.IsRuledOut()) {
    return options.is_of_keys ? WriteValues(common, options, backup, plan, target, lock, true)
                              : WriteRegion(common, options, backup, plan, target, lock);
  }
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
  const std::set<std::string> logged = RestoresLoggedSince(target, backup.manifest.began_ms);
  for (const api::NamespaceMatch& match : plan.matches) {
    if (!logged.contains(LoggedDetailOf(match.target.name))) continue;
    const Result<bool> is_new = IsNewToNamespace(backup, match, plan.region, target);
    if (!is_new) return is_new.failure();
    if (!*is_new) continue;
    return Fail(ErrorCode::kInvalidArgument,
                "namespace " + match.target.name +
                    " was restored into this new system by writes, so its counters would count "
                    "twice. Restore each namespace with --namespace, or accept that with --force");
  }
  return Done{};
}

// If this system has moved the saved keys itself, it has also deleted them from their former
// namespace, and the saved rows yield to that.
Result<Done> RequireMovedKeysElsewhere(const OpenBackup& backup, const api::RestorePlan& plan,
                                       const topology::Topology& target) {
  const std::uint32_t saved_moves =
      backup.saved.topology ? backup.saved.topology->committed_moves : 0;
  const auto is_held_elsewhere = [&](const topology::Namespace& space) {
    return std::ranges::any_of(
        target.FindPlacement(space.placement)->replicas, [&](const auto& holder) {
          return holder.first != plan.region && IsReachable(*target.FindRegion(holder.first));
        });
  };
  for (const api::NamespaceMatch& match : plan.matches) {
    if (!backup.saved.filled.contains(match.saved.id)) continue;
    std::set<NamespaceId> judged;
    for (const MovedPrefix& moved : PrefixesLostSince(backup.saved, target, match)) {
      if (!judged.insert(moved.other->id).second) continue;
      const bool may_have_them =
          target.committed_moves > saved_moves && is_held_elsewhere(*moved.other);
      const Result<bool> lacks_them =
          may_have_them ? IsNewToNamespace(backup, match, plan.region, target) : true;
      if (!lacks_them) return lacks_them.failure();
      if (!*lacks_them) continue;
      return Fail(ErrorCode::kInvalidArgument,
                  "saved keys of namespace " + match.target.name + " would be lost, because " +
                      moved.text + ", and no other region has that. Start the nodes with the " +
                      "file that --show-topology prints, restore, and then apply this one. Or " +
                      "restore without those keys, with --force");
    }
  }
  return Done{};
}

}  // namespace meridian::cli
