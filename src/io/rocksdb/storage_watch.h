// Hears of the errors, flushes and compactions of a RocksdbStorage, in RocksDB's threads.

#pragma once

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <atomic>
#include <functional>
#include <mutex>
#include <utility>

#include "io/rocksdb/damage_status.h"
#include "io/rocksdb/manual_compactor.h"
#include "io/rocksdb/rocksdb_storage.h"

namespace meridian::io {

// A file is not touched again once it failed; why it did was told then.
inline bool LacksRoom(const rocksdb::Status& status) {
  return status.IsNoSpace() || (status.IsIOError() && (Mentions(status, "has previous error") ||
                                                       Mentions(status, "Seen error.")));
}

// What RocksDB does not take care of when a disk is full.
//
// RocksDB 7.8.3 loses the turn of a flush that is scheduled if an error stops its background work
// before the flush begins; who waits for that flush then waits for ever. So an error by which there
// is no room stops nothing: it is soft, and what is ordered runs, or fails by itself. Only Recover
// has background work stopped, as Resume does nothing otherwise: when nothing is ordered, and from
// then on it orders one flush at a time.
class RocksdbStorage::Watch final : public rocksdb::EventListener {
 public:
  using Reason = rocksdb::BackgroundErrorReason;

  // In the thread that failed, and before others can see it: a log whose last record is torn must
  // not be synced.
  void OnBackgroundError(Reason reason, rocksdb::Status* error) override {
    if (reason != Reason::kCompaction) has_failed_ = true;
    if (on_damage_ && MeansDamage(*error)) {
      on_damage_({ErrorCode::kCorrupt, "compacting or flushing: " + error->ToString()});
    }
    if (!LacksRoom(*error)) return;
    // The others are of a compaction, which may fail beside the flush that was ordered.
    const bool stops =
        flushes_stop_ && (reason == Reason::kFlush || reason == Reason::kFlushNoWAL ||
                          reason == Reason::kManifestWriteNoWAL || reason == Reason::kMemTable);
    (stops ? is_stopped_ : is_soft_) = true;
    *error = rocksdb::Status(
        rocksdb::Status::NoSpace(error->ToString()),
        stops ? rocksdb::Status::Severity::kHardError : rocksdb::Status::Severity::kSoftError);
  }
  // A log's write fails; whether RocksDB has been told is another question
  // (io/rocksdb/log_file_watch.h).
  void OnLogFailing() {
    has_failed_ = true;
    is_syncing_.wait(true);
  }
  // False: it must not.
  bool BeginSync() {
    is_syncing_ = true;
    if (has_failed_) EndSync();
    return is_syncing_;
  }
  void EndSync() {
    is_syncing_ = false;
    is_syncing_.notify_all();
  }

  // Before the store is opened.
  void TellDamage(std::function<void(const Error&)> on_damage) {
    on_damage_ = std::move(on_damage);
  }
  bool has_failed() const { return has_failed_; }
  void SetFailed(bool failed) { has_failed_ = failed; }

  // From now on a flush that has no room stops background work.
  void LetFlushesStop(bool they_do) { flushes_stop_ = they_do; }
  bool is_stopped() const { return is_stopped_; }
  bool is_soft() const { return is_soft_; }
  void SetSoft() { is_soft_ = true; }
  void ForgetErrors() { is_stopped_ = is_soft_ = false; }

  // A recovery goes on with the log in which a record is torn, and then fails for good, when
  // nothing is in memory that it could write out. So something always is: a row of the column that
  // is not used otherwise, which no log has.
  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo& flush) override {
    if (flush.cf_name == rocksdb::kDefaultColumnFamilyName) is_bare_ = true;
  }
  rocksdb::Status Fill(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, bool may_wait = true) {
    if (!is_bare_.load(std::memory_order_relaxed)) return rocksdb::Status::OK();
    is_bare_ = false;
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    unlogged.no_slowdown = !may_wait;
    const rocksdb::Status filled = db.Put(unlogged, family, "filler", "");
    if (!filled.ok()) is_bare_ = true;
    return filled;
  }

  // Only a compaction finds out that a blob was replaced.
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& job) override {
    const std::scoped_lock lock(compactor_mutex_);
    if (compactor_ != nullptr && !job.blob_file_garbage_infos.empty()) compactor_->LookAtBlobs();
  }
  void TellCompactions(ManualCompactor* compactor) {
    const std::scoped_lock lock(compactor_mutex_);
    compactor_ = compactor;
  }

 private:
  std::function<void(const Error&)> on_damage_;
  std::mutex compactor_mutex_;
  ManualCompactor* compactor_ = nullptr;
  std::atomic<bool> has_failed_ = false;
  std::atomic<bool> is_syncing_ = false;
  std::atomic<bool> flushes_stop_ = false;
  std::atomic<bool> is_stopped_ = false;  // RocksDB has a hard error
  std::atomic<bool> is_soft_ = false;     // it surely has a soft one, once nothing runs
  std::atomic<bool> is_bare_ = true;
};

}  // namespace meridian::io
