#include "io/rocksdb/deletion_purger.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <chrono>

#include "io/rocksdb/rocksdb_calls.h"

namespace meridian::io {
namespace {

constexpr int kRestPerPurgeTime = 10;
constexpr std::chrono::seconds kShortestRest{1};
constexpr std::chrono::seconds kPauseWaitsAtMost{1};

}  // namespace

DeletionPurger::~DeletionPurger() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  if (!thread_.joinable()) return;
  changed_.notify_all();
  rocksdb::CancelAllBackgroundWork(&db_, /*wait=*/false);
  thread_.join();
}

void DeletionPurger::Note(ByteView from, ByteView to) {
  const std::lock_guard lock(mutex_);
  ++notes_;
  range_.emplace(from, to);
  if (!thread_.joinable()) thread_ = std::thread([this] { Run(); });
  changed_.notify_all();
}

std::uint64_t DeletionPurger::notes() const {
  const std::lock_guard lock(mutex_);
  return notes_;
}

// A purge that outlasts the wait has ordered its flush long ago. If that found no room, only the
// recovery can end it.
void DeletionPurger::SetPaused(bool is_paused) {
  std::unique_lock lock(mutex_);
  if (std::exchange(is_paused_, is_paused) == is_paused) return;
  lock.unlock();
  if (!is_paused) {
    db_.EnableManualCompaction();
    return changed_.notify_all();
  }
  db_.DisableManualCompaction();
  lock.lock();
  changed_.wait_for(lock, kPauseWaitsAtMost, [&] { return !is_purging_; });
}

// A failure needs no handling here: the store's listener hears of it, and the next scan notes the
// range again.
void DeletionPurger::Run() {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.allow_write_stall = true;  // Otherwise it would order its flush at some later time.
  // A file may have been moved to the last level with its markers.
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [&] { return is_ending_ || (range_ && !is_paused_); });
    if (is_ending_) return;
    const auto [from, to] = *range_;
    is_purging_ = true;
    lock.unlock();
    const auto began = std::chrono::steady_clock::now();
    std::uint64_t flushing = 0;
    db_.GetIntProperty(&family_, rocksdb::DB::Properties::kNumImmutableMemTable, &flushing);
    const rocksdb::Slice begin = SliceOf(from);
    const rocksdb::Slice end = SliceOf(to);
    // Beside another flush, this one could stall writes.
    if (flushing == 0 && !has_failed_())
      db_.CompactRange(options, &family_, &begin, &end).PermitUncheckedError();
    const auto took = std::chrono::steady_clock::now() - began;
    lock.lock();
    is_purging_ = false;
    range_.reset();  // What was noted meanwhile may be gone.
    changed_.notify_all();
    changed_.wait_for(lock, kShortestRest + kRestPerPurgeTime * took, [&] { return is_ending_; });
  }
}

}  // namespace meridian::io
