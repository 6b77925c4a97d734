#include "cli/backup/restore_by_writes.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <set>

#include "api/admin_event.h"
#include "base/capability.h"
#include "cli/admin/consent.h"
#include "cli/admin/utc_text.h"
#include "cli/backup/admin_records.h"
#include "cli/backup/moved_since.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/patience.h"
#include "cli/backup/restore_lock.h"
#include "cli/backup/shortfall.h"
#include "cli/exit_codes.h"
#include "cli/in_force.h"
#include "cli/text.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

// The writes of another region's restore may be on their way.
constexpr Duration kEarlierRestorePatience = std::chrono::seconds(30);
constexpr const char* kFromDigest = ", from a backup with the digest ";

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

int LogAndWrite(const ValueRestoreTerms& terms, const RestoreLock& lock, bool adds) {
  const topology::Region& region = *terms.target.FindRegion(terms.plan.region);
  for (const api::NamespaceMatch& match : terms.plan.matches) {
    LogRestore(region, match.target.name);
    if (!terms.options.is_of_keys) LogRestore(region, NoteOfOrigin(terms.backup.manifest, match));
  }
  return WriteValues(terms, lock, adds);
}

int WriteRegion(const ValueRestoreTerms& terms, const RestoreLock& lock) {
  api::RestorePlan plan = terms.plan;
  const std::string left =
      terms.options.forces ? "" : TakeOutRestored(terms.backup.manifest, terms.target, plan);
  const int code =
      LogAndWrite({terms.common, terms.options, terms.backup, plan, terms.target}, lock, true);
  if (left.empty()) return code;
  Complain("not restored, because a backup with other contents was written there by name: " + left +
           ". Backups do not merge that way, so deleted keys could return. Accept that with "
           "--force, or restore both into a system with their own topology and back that up");
  return std::max<int>(code, kExitNo);
}

Backlog BacklogAt(const ValueRestoreTerms& terms) {
  const auto is_shared = [&](const api::NamespaceMatch& match) {
    return terms.target.FindPlacement(match.target.placement)->IsShared();
  };
  if (std::ranges::none_of(terms.plan.matches, is_shared)) return {};
  return BacklogOf(terms.target, terms.plan.region,
                   terms.options.is_of_keys ? kCatchUpPatience : kEarlierRestorePatience);
}

// Takes the exit code of the restore or its preview, and returns that of the command.
int ReportBacklog(const ValueRestoreTerms& terms, const Backlog& backlog, int code) {
  if (backlog.IsRuledOut() || code == kExitUsage) return code;
  const std::string& region = terms.target.FindRegion(terms.plan.region)->name;
  if (code != kExitOk && code != kExitNo) {
    Complain("if " + region + " cannot serve, name another with --region." + backlog.reasons);
    return code;
  }
  Complain("writes that " + region + " has not received are not undone; repeat this when " +
           "`meridian region check " + region + "` is safe" +
           (terms.options.forces ? "." : ", or accept that with --force.") + backlog.reasons);
  return terms.options.forces ? code : kExitNo;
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
int RestoreByWrites(const ValueRestoreTerms& terms) {
  const RestoreOptions& options = terms.options;
  const api::RestorePlan& plan = terms.plan;
  const topology::Topology& target = terms.target;
  const Result<std::unique_ptr<RestoreLock>> taken = AwaitOtherRestores(plan, target);
  if (!taken) return BackupFailed(taken.error());
  const RestoreLock& lock = **taken;
  Backlog backlog = BacklogAt(terms);
  backlog.is_possible |= !lock.gaps().empty();
  backlog.reasons += lock.gaps();
  if (backlog.IsRuledOut())
    return options.is_of_keys ? LogAndWrite(terms, lock, true) : WriteRegion(terms, lock);
  const std::string& region = target.FindRegion(plan.region)->name;
  if (!options.is_of_keys && !options.forces) {
    Complain("no value was written, because counters would count twice if " + region +
             " lacks another region's restore. Start all gateways, and run this again." +
             backlog.reasons);
    return kExitUsage;
  }
  return ReportBacklog(terms, backlog, LogAndWrite(terms, lock, options.forces));
}

// Scripts are asked nothing, so only a restore that removes data needs their --yes.
std::optional<int> EndAfterPreview(const ValueRestoreTerms& terms) {
  const RestoreOptions& options = terms.options;
  const bool asks = !options.yes && (options.is_exact || io::CanAskPerson());
  if (!options.is_dry_run && !asks) return std::nullopt;
  ChangedKeys changed(options.is_dry_run);
  const Backlog backlog = BacklogAt(terms);
  const int code = ReportBacklog(
      terms, backlog, PreviewValues(terms, changed, backlog.IsRuledOut() || options.forces));
  if (code != kExitOk && code != kExitNo) return code;
  const Manifest& manifest = terms.backup.manifest;
  const std::string summary =
      "by backup " + std::to_string(manifest.number) + " of " + UtcText(manifest.began_ms) + ", " +
      changed.Summary(terms.plan.matches.front().target.name, "would change");
  if (options.is_dry_run) return std::printf("%s\n", summary.c_str()), code;
  if (changed.IsEmpty()) return code == kExitOk ? std::nullopt : std::optional(code);
  std::vector<std::string> lines{summary + ". For example:"};
  for (const std::string& example : changed.Examples()) lines.push_back("  " + example);
  lines.emplace_back("--dry-run lists them all");
  return RefusalFor(lines, false);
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
