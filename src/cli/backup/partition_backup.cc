#include "cli/backup/partition_backup.h"

#include <utility>

namespace meridian::cli {
namespace {

// Returns false if a value that was left out is not in `before`.
bool AddKnownValues(crdt::Row& row, const crdt::SeenVector& known, const crdt::Row* before) {
  for (crdt::Version& version : row.versions) {
    if (!version.value || !known.Contains(version.dot)) continue;
    if (before == nullptr || !before->Has(version.dot)) return false;
    version.value = before->Find(version.dot)->value;
  }
  return true;
}

}  // namespace

class PartitionBackup::Attempt {
 public:
  Attempt(PartitionBackup& backup, const Source& source, bool with_all_values)
      : backup_(backup), source_(source), with_all_values_(with_all_values) {}

  // Whether it failed in a way that another attempt, with all values, may get past.
  bool needs_all_values() const { return is_mismatch_ && !known_.empty(); }

  Result<BackedUp> Run(crdt::SeenVector least) {
    if (const auto opened = Local(OpenChain()); !opened) return opened.failure();
    Bytes after;
    do {
      Result<api::RootedPage> rooted = source_.fetch(after, known_);
      if (!rooted) return rooted.failure();
      api::BackupPage& page = rooted->page;
      if (!page.seen.Covers(least)) {
        return Fail(ErrorCode::kIo, source_.name + " is behind its peers");
      }
      if (!output_) {
        least = page.seen;
        output_.emplace(backup_.files_.folder(), backup_.number_, result_.saved.key, least);
      }
      for (crdt::RowUpdate& row : page.rows) {
        if (const auto taken = Take(std::move(row)); !taken) return taken.failure();
      }
      root_ += rooted->root_share;
      after = page.to;
    } while (!after.empty());
    if (sum_ != root_) return Mismatch();
    result_.saved.root = root_;
    if (const auto finished = Local(Finish(least)); !finished) return finished.failure();
    result_.seen = std::move(least);
    return result_;
  }

 private:
  Result<Done> Local(Result<Done> result) {
    backup_.has_failed_locally_ |= !result;
    return result;
  }
  Failure Mismatch() {
    is_mismatch_ = true;
    return Fail(ErrorCode::kIo,
                "the rows that " + source_.name + " sent do not match its Merkle root");
  }

  Result<Done> OpenChain() {
    SavedPartition& saved = result_.saved = backup_.before_;
    if (saved.files.size() >= kChainFilesMax) saved = {saved.key, {saved.files.front()}, {}};
    auto chain = PartitionReader::Open(backup_.files_, saved);
    if (!chain) return chain.failure();
    chain_ = std::move(*chain);
    if (!with_all_values_) known_ = chain_->seen();
    return Done{};
  }

  // Writes that the chain's rows before this key, or all without one, are gone.
  Result<Done> DropBefore(const Bytes* storage_key) {
    while (const SavedRow* const old = chain_->row()) {
      if (storage_key != nullptr && old->storage_key >= *storage_key) break;
      if (auto added = output_->Add({old->update.key, {}, {}}); !added) return added;
      if (auto advanced = chain_->Advance(); !advanced) return advanced;
    }
    return Done{};
  }

  Result<Done> Take(crdt::RowUpdate update) {
    const Bytes storage_key = StorageKey(update.key);
    if (auto dropped = Local(DropBefore(&storage_key)); !dropped) return dropped;
    const SavedRow* const old = chain_->row();
    const bool was_there = old != nullptr && old->storage_key == storage_key;
    if (!AddKnownValues(update.row, known_, was_there ? &old->update.row : nullptr)) {
      return Mismatch();
    }
    ++result_.rows;
    sum_ += api::RootShareOf(storage_key, update.row);
    if (!was_there || old->update.row != update.row) {
      if (auto added = Local(output_->Add(std::move(update))); !added) return added;
    }
    return was_there ? Local(chain_->Advance()) : Done{};
  }

  Result<Done> Finish(const crdt::SeenVector& seen) {
    if (auto dropped = DropBefore(nullptr); !dropped) return dropped;
    if (!output_->has_rows() && seen == chain_->seen()) return Done{};
    const auto written = output_->Finish();
    if (!written) return written.failure();
    result_.saved.files.push_back(written->first);
    result_.written_bytes = written->second;
    return Done{};
  }

  PartitionBackup& backup_;
  const Source& source_;
  const bool with_all_values_;
  std::unique_ptr<PartitionReader> chain_;
  crdt::SeenVector known_;
  std::optional<PartitionWriter> output_;
  std::uint64_t root_ = 0;  // This is what the node says,
  std::uint64_t sum_ = 0;   // and this is what its rows add up to here.
  bool is_mismatch_ = false;
  BackedUp result_;
};

Result<std::optional<BackedUp>> PartitionBackup::IfUnchanged(const crdt::SeenVector& seen) {
  if (!before_.root) return std::optional<BackedUp>();
  const auto failed = [&](Failure failure) {
    has_failed_locally_ = true;
    return failure;
  };
  const Result<crdt::SeenVector> saved = SeenByChain(files_, before_);
  if (!saved) return failed(saved.failure());
  if (*saved != seen) return std::optional<BackedUp>();
  const auto chain = PartitionReader::Open(files_, before_);
  if (!chain) return failed(chain.failure());
  const Result<std::uint64_t> rows = (*chain)->SkipRest();
  if (!rows) return failed(rows.failure());
  return std::optional(BackedUp{before_, *rows, 0, seen});
}

Result<BackedUp> PartitionBackup::From(const Source& source, const crdt::SeenVector& least) {
  {
    Attempt attempt(*this, source, false);
    Result<BackedUp> result = attempt.Run(least);
    if (result || !attempt.needs_all_values()) return result;
  }
  return Attempt(*this, source, true).Run(least);
}

}  // namespace meridian::cli
