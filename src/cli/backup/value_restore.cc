#include "cli/backup/value_restore.h"

#include <algorithm>
#include <bit>
#include <cstdio>
#include <optional>
#include <utility>

#include "base/fail_stop.h"
#include "base/glob.h"
#include "base/hash.h"
#include "cli/backup/key_restore.h"
#include "cli/backup/moved_keys_filter.h"
#include "cli/backup/partition_walk.h"
#include "cli/backup/region_copies.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"

namespace meridian::cli {
namespace {

std::size_t BytesOfRows(const WholeKeys& rows) {
  std::size_t bytes = 0;
  for (const auto& [key, row] : rows) bytes += key.size() + Encode(row).size();
  return bytes;
}

WholeKeys RowsMatching(const WholeKeys& rows, ByteView pattern) {
  WholeKeys matching;
  for (const auto& row : rows) {
    if (Matches(pattern, OrStop(crdt::ParseStorageKey(row.first)).key))
      matching.insert(matching.end(), row);
  }
  return matching;
}

class ValueRestore {
 public:
  ValueRestore(const ValueRestoreTerms& terms, const Session& session, const RestoreLock& lock,
               ChangedKeys& changed, bool is_preview)
      : terms_(terms),
        options_(terms.options),
        session_(session),
        lock_(lock),
        changed_(changed),
        is_preview_(is_preview),
        moved_(terms.target, options_.key) {}

  int Run(bool adds) {
    Result<Done> done = options_.is_exact ? RemoveSurplus() : Done{};
    const auto restore = [&](crdt::PartitionKey partition, const crdt::SeenVector& seen,
                             const WholeKeys& rows) {
      return Restore(partition, seen, rows, adds);
    };
    if (done) done = ForChosenKeys(is_preview_ ? "compare " : "restore ", restore);
    if (!done) return RestoreFailed(done.error(), figures_.may_have_written);
    if (uncovered_ != 0) {
      Complain(FormatCount(uncovered_) + " keys are not deleted, because their prefix belonged " +
               "to another namespace in the backup");
    }
    if (moved_.Report() || uncovered_ != 0) return std::max<int>(Report(), kExitNo);
    const std::uint64_t met =
        figures_.written + figures_.equal + figures_.left_deleted + figures_.failed_keys;
    if (met != 0 || !changed_.IsEmpty() || !options_.is_of_keys) return Report();
    Complain("the backup has nothing of it in namespace " + session_.space +
             (options_.is_exact ? ", and there is nothing to delete" : ""));
    return kExitNo;
  }

 private:
  using Step =
      std::function<Result<Done>(crdt::PartitionKey, const crdt::SeenVector&, const WholeKeys&)>;

  RestoreTarget TargetOf(const api::NamespaceMatch& match) {
    return {session_, lock_, match, figures_, changed_, is_preview_};
  }

  Result<Done> ForChosenKeys(const std::string& verb, const Step& step) const {
    const OpenBackup& backup = terms_.backup;
    std::vector<crdt::PartitionKey> partitions = PartitionsToRestore(backup.manifest, terms_.plan);
    if (!options_.key.empty()) {
      const auto bits = static_cast<unsigned>(std::countr_zero(backup.manifest.partitions));
      const PartitionId of_key =
          PartitionOf(TokenOf(terms_.plan.matches[0].saved.id, options_.key), bits);
      std::erase_if(partitions, [&](crdt::PartitionKey one) { return one.partition != of_key; });
    }
    const auto walk = [&](crdt::PartitionKey partition, std::size_t) {
      const auto choose = [&](const crdt::SeenVector& seen, const WholeKeys& rows) {
        if (options_.key.empty()) backup.folder.cap().Pace(BytesOfRows(rows));
        if (options_.pattern.empty()) return step(partition, seen, rows);
        return step(partition, seen, RowsMatching(rows, options_.pattern));
      };
      return ForWholeKeys(backup.folder, SavedPartition::Of(backup.manifest, partition), choose);
    };
    return ForPartitions(verb + (options_.is_of_keys ? session_.space : session_.region),
                         partitions, 1, walk);
  }

  // Nothing is removed before all of the backup has been read and found intact.
  Result<Done> RemoveSurplus() {
    const api::NamespaceMatch& match = terms_.plan.matches.front();
    SavedKinds saved;
    const auto add = [&](crdt::PartitionKey, const crdt::SeenVector&, const WholeKeys& rows) {
      saved.Add(SavedValuesIn(rows, match.saved, options_.key, EpochMilliseconds(io::Now().wall)));
      return Result<Done>(Done{});
    };
    if (auto read = ForChosenKeys("read ", add); !read) return read;
    saved.Seal();
    const topology::KeyRouting routing(terms_.backup.saved.topology.value_or(topology::Topology()));
    const DatabaseRouting* const divided = routing.Of(match.saved.id);
    const Bytes& pattern = options_.pattern;
    const auto may_remove = [&](const Bytes& key) {
      if (!pattern.empty() && !Matches(pattern, key)) return false;
      const bool is_covered = divided == nullptr || divided->ServerOf(key) == match.saved.id;
      uncovered_ += is_covered ? 0 : 1;
      return is_covered;
    };
    Result<KindsByKey> kinds =
        RemoveSurplusKeys(TargetOf(match), saved, options_.PrefixOfPattern(), may_remove);
    if (!kinds) return kinds.failure();
    surplus_kinds_ = std::move(*kinds);
    return Done{};
  }

  Result<Done> Restore(crdt::PartitionKey partition, const crdt::SeenVector& seen,
                       const WholeKeys& rows, bool adds) {
    for (const api::NamespaceMatch& match : terms_.plan.matches) {
      if (match.saved.placement != partition.placement) continue;
      const bool fills =
          !options_.is_of_keys || options_.undeletes || options_.is_exact || !match.has_same_ids;
      if (!fills && !is_new_)
        is_new_ = IsProvedNew(terms_.target, terms_.plan.region, partition, seen);
      const KeyRules rules{fills || is_new_.value_or(false), options_.is_of_keys, adds,
                           options_.is_exact ? &surplus_kinds_ : nullptr};
      const std::optional<WholeKeys> served = moved_.ServedOf(rows, match);
      if (auto done = RestoreKeys(TargetOf(match), served ? *served : rows, rules); !done)
        return done;
    }
    return Done{};
  }

  void PrintFigures() const {
    const std::string deleted = FormatCount(figures_.left_deleted) + " deleted since";
    const char* const advice = figures_.left_deleted == 0 ? "" : " (--undelete brings them back)";
    if (is_preview_) {
      if (figures_.left_deleted != 0) std::printf("%s%s\n", deleted.c_str(), advice);
    } else if (options_.is_exact) {
      std::printf("%s\n", changed_.Summary(session_.space, "changed").c_str());
    } else {
      std::printf("%s rewritten, %s unchanged, %s%s\n", FormatCount(figures_.written).c_str(),
                  FormatCount(figures_.equal).c_str(), deleted.c_str(), advice);
    }
  }

  int Report() const {
    PrintFigures();
    if (figures_.left_different != 0) {
      Complain(FormatCount(figures_.left_different) +
               " have another value here, and were left unchanged; --namespace overwrites them");
    }
    if (figures_.lost_siblings != 0) {
      Complain(FormatCount(figures_.lost_siblings) +
               " had concurrent values, of which the policy lww keeps only one");
    }
    const std::string failed =
        FormatCount(figures_.failed_keys) +
        (is_preview_ ? " keys would not be restored in full" : " keys were not restored in full");
    if (figures_.was_unavailable)
      return RestoreFailed({ErrorCode::kIo, failed + "; run it again"}, figures_.may_have_written);
    if (figures_.failed_keys != 0) Complain(failed);
    const bool is_whole =
        figures_.left_different + figures_.lost_siblings + figures_.failed_keys == 0;
    return is_whole ? kExitOk : kExitNo;
  }

  const ValueRestoreTerms& terms_;
  const RestoreOptions& options_;
  const Session& session_;
  const RestoreLock& lock_;
  ChangedKeys& changed_;
  const bool is_preview_;
  MovedKeysFilter moved_;
  KeysRestored figures_;
  KindsByKey surplus_kinds_;
  std::uint64_t uncovered_ = 0;  // So many keys stay, because the backup had no place for them.
  std::optional<bool> is_new_;   // The first partition with rows decides.
};

int RunValueRestore(const ValueRestoreTerms& terms, const RestoreLock& lock, ChangedKeys& changed,
                    bool is_preview, bool adds) {
  KeyOptions place = static_cast<const KeyOptions&>(terms.options);
  place.region = terms.target.FindRegion(terms.plan.region)->name;
  place.allows_empty_key = true;
  place.follows_prefixes = false;
  // The default namespace may be in a home, for which there is no session.
  if (!terms.plan.matches.empty()) place.space = terms.plan.matches.front().target.name;
  const auto session = Session::Open(terms.common, place);
  return session ? ValueRestore(terms, *session, lock, changed, is_preview).Run(adds) : kExitUsage;
}

}  // namespace

int WriteValues(const ValueRestoreTerms& terms, const RestoreLock& lock, bool adds) {
  ChangedKeys changed(/*lists=*/false);
  return RunValueRestore(terms, lock, changed, /*is_preview=*/false, adds);
}

int PreviewValues(const ValueRestoreTerms& terms, ChangedKeys& changed, bool adds) {
  const auto unlocked = RestoreLock::Take(terms.target, {}, {});
  if (!unlocked) return BackupFailed(unlocked.error());
  return RunValueRestore(terms, **unlocked, changed, /*is_preview=*/true, adds);
}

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

}  // namespace meridian::cli
