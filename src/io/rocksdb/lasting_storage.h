// A RocksdbStorage that outlasts a full disk or a write stall: what cannot be written at once waits
// in memory.
//
//     Apply ── room ──> RocksDB ──> Sync ──> durable
//       └── no room ──> waiting ──> Sync tries again each half second, and returns once all of it
//             ^                     is in RocksDB and synced
//     Get, Scan see it
//
// So nothing is reported as durable that is not, nothing is lost while the process lives, and reads
// go on. The waiting writes form one batch: later writes of a key replace earlier ones, and the
// batch reaches RocksDB as a whole. Room() reports early that little space is left, so that the
// machine stops writing before RocksDB fails, and it reports no room while something waits for it.
// Sync is for the committer's thread, everything else for the machine's thread, as with
// RocksdbStorage.
//
// In a stall it is Sync that waits for RocksDB. IsStalled() tells the machine when to refuse
// writes.

#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>

#include "base/disk_room.h"
#include "io/rocksdb/rocksdb_storage.h"

namespace meridian::io {

class LastingStorage final : public Storage, public DiskGauge {
 public:
  struct Options {
    // Below so many free bytes of the file system, room is low, scarce or none. What RocksDB needs
    // to write its memtables and logs out, and to make room by compaction, is within them.
    std::uint64_t low_bytes = 512UL << 20;
    std::uint64_t scarce_bytes = low_bytes / 4;
    std::uint64_t none_bytes = low_bytes / 128;
    std::chrono::milliseconds retry{500};  // also how old a figure of free bytes may be
    // A stall counts once this much waits, or once it has held writes back for so long.
    std::size_t stalled_bytes = 8UL << 20;
    std::chrono::milliseconds stalled_after{250};
  };

  // `disk` outlives this; `path` is on its file system.
  LastingStorage(RocksdbStorage& disk, std::string path, Options options);

  Result<Done> Apply(const WriteBatch& batch);
  // Returns when everything applied before is durable, however long that takes.
  Result<Done> Sync();
  // The process is ending: from now on Sync fails instead of waiting.
  void GiveUp();

  DiskRoom Room() const override;
  DiskSpace Space() const override;
  bool IsStalled() const override;

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override;
  Result<std::vector<std::optional<Bytes>>> MultiGet(Column column,
                                                     const std::vector<Bytes>& keys) const override;
  Result<Done> Scan(Column column, ByteView from, ByteView to,
                    const std::function<bool(const Entry&)>& visit) const override;
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const std::function<bool(const Entry&)>& visit) const override;
  bool GetCached(Column column, ByteView key, std::optional<Bytes>& value) const override;
  bool ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                  const std::function<bool(const Entry&)>& visit) const override;

 private:
  using Waiting = std::map<Bytes, std::optional<Bytes>, std::less<>>;

  Result<Done> ApplyOrKeep(const WriteBatch& batch);
  void KeepWaiting(const WriteBatch& batch, bool lacks_room);
  bool FindWaiting(Column column, ByteView key, std::optional<Bytes>& value) const;
  // These two require the mutex. The second drops what has not changed since it was gathered.
  WriteBatch GatherWaiting() const;
  void DropWritten(const WriteBatch& written);
  bool IsWaiting() const { return is_waiting_.load(std::memory_order_acquire); }
  Waiting WaitingBetween(Column column, ByteView from, ByteView to) const;
  const Waiting& Of(Column column) const { return waiting_[static_cast<std::size_t>(column)]; }
  // Writes what waits; false when there is no room yet.
  Result<bool> WriteWaiting();
  // One attempt at all of it.
  Result<bool> TryAll();

  RocksdbStorage& disk_;
  const std::string path_;
  const Options options_;

  mutable std::mutex mutex_;
  std::condition_variable woken_;
  std::array<Waiting, kColumnCount> waiting_;            // guarded by mutex_
  BatchId last_;                                         // likewise; the newest of them
  std::size_t waiting_bytes_ = 0;                        // likewise
  std::chrono::steady_clock::time_point waiting_since_;  // likewise
  bool given_up_ = false;                                // likewise
  std::atomic<bool> is_waiting_ = false;                 // waiting_ is not empty
  std::atomic<bool> is_applying_ = false;                // the machine's thread is in Apply
  std::atomic<bool> is_starved_ = false;                 // the last attempt found no room

  mutable std::chrono::steady_clock::time_point measured_at_;
  mutable DiskRoom measured_ = DiskRoom::kPlenty;
};

}  // namespace meridian::io
