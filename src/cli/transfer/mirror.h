// Scans two stores a page at a time, syncs the keys that it meets, and remembers what is not equal.
//
//     for each database:  the source's keys, shard by shard; then the keys that only the target has
//
// A database takes part once the source has had a key in it, or if it was named. So an unused
// database of the source never empties an unrelated one of the target.
//
// Without consent, a key that the target has from elsewhere is never changed. If it differs, it is
// a problem.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "cli/transfer/key_sync.h"

namespace meridian::cli {

struct MirrorOptions {
  // Each database of the source has its database at the target, or none if it cannot be copied.
  std::map<std::uint32_t, std::optional<std::uint32_t>> databases;
  bool are_databases_named = false;
  Bytes pattern = "*";
  SyncMode mode = SyncMode::kAdd;
  bool ignores_other_keys = false;  // Keys that only the target has are no difference.
  bool is_followed = false;
  bool has_consent = true;  // It may change keys of the target that it did not write.
  // Such a key, of that database of the source, is ignored on both sides.
  std::function<bool(std::uint32_t database, ByteView key)> is_left_out{};
};

struct ScanPosition {
  std::uint32_t database = 0;
  bool is_at_target = false;
  std::size_t shard = 0;
  Bytes cursor = "0";
};

class Mirror {
 public:
  using KeyName = std::pair<std::uint32_t, Bytes>;
  static constexpr std::size_t kProblemsKept = 100'000;

  // The stores must outlive this object.
  Mirror(KeyStore& source, KeyStore& target, MirrorOptions options, TransferClock clock)
      : source_(source), target_(target), options_(std::move(options)), clock_(std::move(clock)) {}

  // Returns the keys that a scan would change only with consent, each with how it differs. It stops
  // once it has `count_max`, and changes no key of the target. No scan may be under way.
  Result<std::map<KeyName, std::string>> KeysAtRisk(std::size_t count_max);
  void GiveConsent() { options_.has_consent = true; }

  Result<StoreState> InspectSource() { return source_.Inspect(); }
  // Any change from this state of the source is a doubt. It forgets all problems, because the scan
  // will meet them again.
  Result<Done> BeginScan(StoreState source);
  // Skips what an earlier process has done. Requires the same ResumeMark.
  void ResumeAt(ScanPosition position) { position_ = std::move(position); }
  // This is a key that was copied. If the target lacks it later, a checkpoint is of no use.
  const std::optional<KeyName>& witness() const { return witness_; }
  bool TargetHas(const KeyName& key);
  // It is empty if the stores do not show whether a cursor is still good.
  std::string ResumeMark() const;
  // Syncs the next keys, which fill about one batch. Requires a scan that is under way.
  Result<Done> ScanPage();
  // It is empty when no scan is under way.
  const std::optional<ScanPosition>& position() const { return position_; }

  // Returns why a key may have been missed since the scan began, or an empty text.
  Result<std::string> Doubt();
  // Syncs these keys in every database that takes part. Those that do not match are left alone.
  Result<Done> SyncEverywhere(std::vector<Bytes> keys);
  // So many keys would fill a batch now.
  std::size_t keys_of_a_batch() const;
  // Syncs those of the streams whose groups or counters differ.
  Result<Done> RecheckStreams(const std::vector<KeyName>& streams);
  // Syncs keys that have a problem once more.
  Result<Done> RetryProblems(std::size_t count_max);

  // Returns the databases that take no part, although the target has keys in them.
  Result<std::vector<std::uint32_t>> SkippedDatabases();

  const std::map<KeyName, std::string>& problems() const { return problems_; }
  // These were equal when they were last synced. They are noted only if the source is followed.
  const std::set<KeyName>& streams() const { return streams_; }
  std::uint64_t problem_count() const { return problems_.size() + problems_dropped_; }
  const std::set<std::uint32_t>& used_databases() const { return used_; }
  std::uint64_t keys_scanned() const { return keys_scanned_; }
  std::uint64_t keys_changed() const { return keys_changed_; }
  bool may_have_written() const { return may_have_written_; }

 private:
  Result<std::set<std::uint32_t>> NewlyUsedDatabases();
  bool IsDistant(std::uint32_t database) const;
  BatchSize& BatchSizeOf(std::uint32_t database);
  SyncSide TargetOf(std::uint32_t database);
  // Returns the keys from this position on, sorted and distinct.
  Result<KeyPageOfStore> ScanBatch(const ScanPosition& at);
  // Returns how many of the keys are in the source, and equal now.
  Result<std::size_t> Sync(std::uint32_t database, const std::vector<Bytes>& keys);
  Result<std::vector<Bytes>> KeysMissingInSource(std::uint32_t database, std::vector<Bytes> keys);
  Result<std::vector<KeyOutcome>> SyncInto(std::uint32_t database, const std::vector<Bytes>& keys);
  Result<Done> AddKeysAtRisk(std::uint32_t database, std::size_t count_max,
                             std::map<KeyName, std::string>& found);
  Result<Done> GuardAgainstLoss(const StoreState& source);
  void NoteProblem(KeyName key, std::string problem);
  void AdvanceScan();

  KeyStore& source_;
  KeyStore& target_;
  MirrorOptions options_;
  TransferClock clock_;
  StoreState source_state_;  // Both are as they were when the scan began.
  StoreState target_state_;
  std::optional<std::string> trusted_history_;
  std::optional<KeyName> witness_;
  OwnKeys own_;  // It is not kept up once there is consent.
  std::set<std::uint32_t> used_;
  std::map<std::uint32_t, BatchSize> batch_sizes_;  // These are keyed by the source's database.
  std::optional<ScanPosition> position_;
  std::map<KeyName, std::string> problems_;
  std::set<KeyName> streams_;
  std::uint64_t problems_dropped_ = 0;
  std::uint64_t keys_scanned_ = 0;  // It counts the source's keys that are equal, in this scan.
  std::uint64_t keys_changed_ = 0;
  bool may_have_written_ = false;
};

}  // namespace meridian::cli
