// Orders, from a thread of its own, the compactions that RocksDB would not begin itself.
//
//     a scan steps over many deletion markers   ──>   their range is compacted
//     a third of the store is garbage in blobs  ──>   the oldest blob files are rewritten
//     the disk is low on space                  ──>   all deletes are carried down to their values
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
#include <span>
#include <thread>
#include <utility>
#include <vector>

#include "base/bytes.h"

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
}  // namespace rocksdb

namespace meridian::io {

class ManualCompactor {
 public:
  // The database must outlive this object. Nothing is compacted while `has_failed` returns true.
  // `families` are in the order of the columns.
  ManualCompactor(rocksdb::DB& db, std::span<rocksdb::ColumnFamilyHandle* const> families,
                  std::function<bool()> has_failed)
      : db_(db),
        families_(families.begin(), families.end()),
        family_(*families.front()),
        has_failed_(std::move(has_failed)) {}
  // This ends the database's background work for good, since a compaction may be waiting for it.
  ~ManualCompactor();
  ManualCompactor(const ManualCompactor&) = delete;
  ManualCompactor& operator=(const ManualCompactor&) = delete;

  // Any thread may call these three, and none waits. A range replaces the one noted before.
  void NoteMarkers(ByteView from, ByteView to);
  void LookAtBlobs();
  void NoteFreeSpace(std::uint64_t free_bytes, bool is_low);
  bool IsReclaiming() const;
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
  // Returns how much one compaction may write while space is being reclaimed, or else nothing.
  std::optional<std::uint64_t> TightBudget() const;
  void Reclaim();
  // Returns false if the disk has no room for that.
  bool FlushAll();

  rocksdb::DB& db_;
  const std::vector<rocksdb::ColumnFamilyHandle*> families_;
  rocksdb::ColumnFamilyHandle& family_;  // This is `data`.
  std::function<bool()> has_failed_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::pair<Bytes, Bytes>> range_;
  bool are_blobs_due_ = false;
  bool is_reclaim_due_ = false;
  std::uint64_t free_bytes_ = 0;
  std::chrono::steady_clock::time_point reclaims_until_;
  std::chrono::steady_clock::time_point next_reclaim_;
  std::uint64_t notes_ = 0;
  bool is_paused_ = false;
  bool is_compacting_ = false;
  bool is_ending_ = false;
  std::thread thread_;  // It is started when it is first needed.
};

}  // namespace meridian::io
