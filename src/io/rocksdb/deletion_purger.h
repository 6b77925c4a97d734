// Compacts a range of rows in which a scan has stepped over many of RocksDB's deletion markers.
//
//     set "jobs"    1,000,000 members were erased, and 5 are left
//     a scan        meets their markers, and calls Note      ──>   a thread compacts that range
//
// RocksDB keeps a marker until a compaction reaches the last level, which on a quiet node may be
// never. Until then every read of the key would walk them all. One range is compacted at a time,
// and the thread then rests ten times as long as that took.

#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "base/bytes.h"

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace meridian::io {

class DeletionPurger {
 public:
  // The database must outlive this object. Nothing is purged while `has_failed` returns true.
  DeletionPurger(rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family,
                 std::function<bool()> has_failed)
      : db_(db), family_(family), has_failed_(std::move(has_failed)) {}
  // This ends the database's background work for good, since a purge may be waiting for it.
  ~DeletionPurger();
  DeletionPurger(const DeletionPurger&) = delete;
  DeletionPurger& operator=(const DeletionPurger&) = delete;

  // Any thread may call this. It does not wait, and replaces the range that was noted before.
  void Note(ByteView from, ByteView to);
  std::uint64_t notes() const;

  // A purge orders a flush, which it must not do while a full disk is being recovered from. Only
  // one thread at a time may call this.
  void SetPaused(bool is_paused);

 private:
  void Run();

  rocksdb::DB& db_;
  rocksdb::ColumnFamilyHandle& family_;
  std::function<bool()> has_failed_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::pair<Bytes, Bytes>> range_;
  std::uint64_t notes_ = 0;
  bool is_paused_ = false;
  bool is_purging_ = false;
  bool is_ending_ = false;
  std::thread thread_;  // It is started by the first note.
};

}  // namespace meridian::io
