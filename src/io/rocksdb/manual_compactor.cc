#include "io/rocksdb/manual_compactor.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <algorithm>
#include <string>
#include <vector>

#include "io/rocksdb/blob_garbage.h"
#include "io/rocksdb/rocksdb_calls.h"

namespace meridian::io {
namespace {

constexpr int kRestPerPurgeTime = 10;
constexpr std::chrono::seconds kShortestRest{1};
constexpr std::chrono::milliseconds kAwaitFlush{20};
constexpr std::chrono::seconds kRestAfterFailure{10};
constexpr std::chrono::seconds kPauseWaitsAtMost{1};
// The first deletes make room, and those that follow must free theirs too.
constexpr std::chrono::minutes kReclaimsAfterLow{5};
constexpr std::chrono::seconds kBetweenReclaims{10};
constexpr std::uint64_t kReclaimStepBytesLeast = std::uint64_t{8} << 20;

rocksdb::CompactRangeOptions ManualOptions() {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.allow_write_stall = true;  // Otherwise it would order its flush at some later time.
  // A file may have been moved to the last level as it was.
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  return options;
}

}  // namespace

ManualCompactor::~ManualCompactor() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  if (!thread_.joinable()) return;
  changed_.notify_all();
  rocksdb::CancelAllBackgroundWork(&db_, /*wait=*/false);
  thread_.join();
}

void ManualCompactor::NoteMarkers(ByteView from, ByteView to) {
  const std::lock_guard lock(mutex_);
  ++notes_;
  range_.emplace(from, to);
  Wake();
}

void ManualCompactor::LookAtBlobs() {
  const std::lock_guard lock(mutex_);
  are_blobs_due_ = true;
  Wake();
}

void ManualCompactor::NoteFreeSpace(std::uint64_t free_bytes, bool is_low) {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  free_bytes_ = free_bytes;
  if (is_low) reclaims_until_ = now + kReclaimsAfterLow;
  if (now >= reclaims_until_ || now < next_reclaim_) return;
  is_reclaim_due_ = true;
  Wake();
}

bool ManualCompactor::IsReclaiming() const {
  const std::lock_guard lock(mutex_);
  return is_compacting_ && std::chrono::steady_clock::now() < reclaims_until_;
}

std::optional<std::uint64_t> ManualCompactor::TightBudget() const {
  const std::lock_guard lock(mutex_);
  if (std::chrono::steady_clock::now() >= reclaims_until_) return std::nullopt;
  return free_bytes_ / 2;
}

void ManualCompactor::Wake() {
  if (!thread_.joinable()) thread_ = std::thread([this] { Run(); });
  changed_.notify_all();
}

std::uint64_t ManualCompactor::notes() const {
  const std::lock_guard lock(mutex_);
  return notes_;
}

// A compaction that outlasts the wait has ordered its flush long ago. If that found no room, only
// the recovery can end it.
void ManualCompactor::SetPaused(bool is_paused) {
  std::unique_lock lock(mutex_);
  if (std::exchange(is_paused_, is_paused) == is_paused) return;
  lock.unlock();
  if (!is_paused) {
    db_.EnableManualCompaction();
    return changed_.notify_all();
  }
  db_.DisableManualCompaction();
  lock.lock();
  changed_.wait_for(lock, kPauseWaitsAtMost, [&] { return !is_compacting_; });
}

// No kind of work can keep another waiting, because they take turns.
void ManualCompactor::Run() {
  std::unique_lock lock(mutex_);
  for (bool drops_markers = false;;) {
    changed_.wait(lock, [&] {
      return is_ending_ || ((range_ || are_blobs_due_ || is_reclaim_due_) && !is_paused_);
    });
    if (is_ending_) return;
    drops_markers = range_ && !(drops_markers && are_blobs_due_);
    const auto [from, to] = range_.value_or(std::pair<Bytes, Bytes>());
    if (!drops_markers) are_blobs_due_ = false;
    is_compacting_ = true;
    const bool reclaims = is_reclaim_due_;
    lock.unlock();
    if (reclaims) Reclaim();
    const Rest rest = drops_markers ? DropMarkers(from, to) : RewriteBlobs();
    lock.lock();
    is_compacting_ = false;
    if (drops_markers) range_.reset();  // What was noted meanwhile may be gone.
    changed_.notify_all();
    changed_.wait_for(lock, rest, [&] { return is_ending_ || is_reclaim_due_; });
  }
}

// Beside another flush, a further one could stall writes.
bool ManualCompactor::MayFlush() const {
  std::uint64_t flushing = 0;
  db_.GetIntProperty(&family_, rocksdb::DB::Properties::kNumImmutableMemTable, &flushing);
  const std::lock_guard lock(mutex_);
  return flushing == 0 && !is_paused_ && !is_ending_ && !has_failed_();
}

// A flush that finds no room stops all writes until somebody else frees space. It needs room for
// its memtable, and for the next log file, which RocksDB allocates ahead. A log file is deleted
// once all columns have been flushed.
bool ManualCompactor::FlushAll() {
  std::uint64_t needed = db_.GetOptions(&family_).write_buffer_size * 9 / 8;
  for (rocksdb::ColumnFamilyHandle* const family : families_) {
    std::uint64_t bytes = 0;
    db_.GetIntProperty(family, rocksdb::DB::Properties::kCurSizeAllMemTables, &bytes);
    needed += bytes;
  }
  if (2 * TightBudget().value_or(0) < needed) return false;
  rocksdb::FlushOptions options;
  options.allow_write_stall = true;
  return std::ranges::all_of(families_, [&](rocksdb::ColumnFamilyHandle* family) {
    return MayFlush() && db_.Flush(options, family).ok();
  });
}

// Files of the last level are rewritten only if newer rows overlap them, so an idle store costs
// nothing. A busy one spends at most a third of its time here.
void ManualCompactor::Reclaim() {
  const auto began = std::chrono::steady_clock::now();
  if (FlushAll()) {
    const auto limit_steps = [this](std::uint64_t bytes) {
      db_.SetOptions(&family_, {{"max_compaction_bytes", std::to_string(bytes)}})
          .PermitUncheckedError();
    };
    const std::uint64_t usual = db_.GetOptions(&family_).max_compaction_bytes;
    limit_steps(std::min(usual, std::max(TightBudget().value_or(usual), kReclaimStepBytesLeast)));
    rocksdb::CompactRangeOptions options = ManualOptions();
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kSkip;
    for (rocksdb::ColumnFamilyHandle* const family : families_) {
      if (MayFlush()) db_.CompactRange(options, family, nullptr, nullptr).PermitUncheckedError();
    }
    limit_steps(usual);
  }
  const auto ended = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  is_reclaim_due_ = false;
  next_reclaim_ = ended + kBetweenReclaims + 2 * (ended - began);
}

// A failure needs no handling here: the store's listener hears of it, and the next scan notes the
// range again.
ManualCompactor::Rest ManualCompactor::DropMarkers(ByteView from, ByteView to) {
  const auto began = std::chrono::steady_clock::now();
  const rocksdb::Slice begin = SliceOf(from);
  const rocksdb::Slice end = SliceOf(to);
  if (MayFlush()) db_.CompactRange(ManualOptions(), &family_, &begin, &end).PermitUncheckedError();
  return kShortestRest + kRestPerPurgeTime * (std::chrono::steady_clock::now() - began);
}

ManualCompactor::Rest ManualCompactor::RewriteBlobs() {
  rocksdb::ColumnFamilyMetaData stored;
  db_.GetColumnFamilyMetaData(&family_, &stored);
  std::vector<BlobFileUse> files;
  files.reserve(stored.blob_files.size());
  for (const rocksdb::BlobMetaData& file : stored.blob_files) {
    files.push_back({file.total_blob_bytes - file.garbage_blob_bytes, file.garbage_blob_bytes});
  }
  const std::optional<std::uint64_t> budget = TightBudget();
  const std::size_t count =
      budget ? BlobFilesToReclaim(files, stored.size, *budget)
             : BlobFilesToRewrite(files, stored.size, db_.GetOptions(&family_).write_buffer_size);
  if (count == 0) return {};
  LookAtBlobs();
  if (!MayFlush()) return kAwaitFlush;
  const auto began = std::chrono::steady_clock::now();
  rocksdb::CompactRangeOptions options = ManualOptions();
  options.blob_garbage_collection_policy = rocksdb::BlobGarbageCollectionPolicy::kForce;
  // RocksDB rounds this share of the files down.
  options.blob_garbage_collection_age_cutoff =
      std::min(1.0, (static_cast<double>(count) + 0.5) / static_cast<double>(files.size()));
  if (!db_.CompactRange(options, &family_, nullptr, nullptr).ok()) return kRestAfterFailure;
  return (std::chrono::steady_clock::now() - began) / 2;
}

}  // namespace meridian::io
