// Orders, from a thread of its own, the compactions of `data` that RocksDB would not begin itself.
//
//     a scan steps over many deletion markers   ──>   their range is compacted
//     a third of the store is garbage in blobs  ──>   the oldest blob files are rewritten
//
// RocksDB keeps a marker until a compaction reaches the last level, which on a quiet node may be
// never. Until then every read of the key would walk them all. The thread rests after each
// compaction, so that RocksDB's own get their turn.

#pragma once

#include <chrono>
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

class ManualCompactor {
 public:
  // The database must outlive this object. Nothing is compacted while `has_failed` returns true.
  ManualCompactor(rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family,
                  std::function<bool()> has_failed)
      : db_(db), family_(family), has_failed_(std::move(has_failed)) {}
  // This ends the database's background work for good, since a compaction may be waiting for it.
  ~ManualCompactor();
  ManualCompactor(const ManualCompactor&) = delete;
  ManualCompactor& operator=(const ManualCompactor&) = delete;

  // Any thread may call these two, and neither waits. A range replaces the one noted before.
  void NoteMarkers(ByteView from, ByteView to);
  void LookAtBlobs();
  std::uint64_t notes() const;

  // A compaction orders a flush, which it must not do while a full disk is being recovered from.
  // Only one thread at a time may call this.
  void SetPaused(bool is_paused);

 private:
  using Rest = std::chrono::steady_clock::duration;

  void Wake();  // This requires the mutex.
  void Run();
  bool MayFlush() const;
  // These two return how long the thread is to rest.
  Rest DropMarkers(ByteView from, ByteView to);
  Rest RewriteBlobs();

  rocksdb::DB& db_;
  rocksdb::ColumnFamilyHandle& family_;
  std::function<bool()> has_failed_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::pair<Bytes, Bytes>> range_;
  bool are_blobs_due_ = false;
  std::uint64_t notes_ = 0;
  bool is_paused_ = false;
  bool is_compacting_ = false;
  bool is_ending_ = false;
  std::thread thread_;  // It is started when it is first needed.
};

}  // namespace meridian::io
