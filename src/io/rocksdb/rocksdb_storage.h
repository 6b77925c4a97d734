// A node's disk: one RocksDB, a column family for each Column.
//
//     machine's thread      Apply(batch)   the write-ahead log gets it, unsynced; reads see it
//     committer's thread    Sync()         all that was applied before the call is durable
//
// A batch is one record of the log: after a crash it is there wholly or not at all. What was synced
// is there; what follows it is a prefix of the unsynced batches. (One exception: a power cut in the
// instant in which RocksDB turns to a new log file may keep an unsynced batch of the new file and
// lose one of the old.) One thread at a time may apply; Sync and any number of reads may run beside
// it. After any failure but a full disk the process must stop: RocksDB is told never to resume by
// itself.
//
// The options, and why each of them, are in rocksdb_options.cc.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/ports.h"
#include "io/rocksdb/fetched_rows.h"

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
class Env;
struct ReadOptions;
class Status;
class WriteBatch;
}  // namespace rocksdb

namespace meridian::api {
class Report;
}

namespace meridian::io {

class ManualCompactor;

// What the nodes of a ring give as data_buffer_bytes: up to a quarter more than `least`. All get
// about as many writes, so equal memtables would be full at one moment, and all flush at once.
std::size_t StaggeredBufferBytes(std::uint32_t node, std::size_t least = 32UL << 20);

class RocksdbStorage final : public Storage {
 public:
  struct Options {
    std::string path;                            // a directory; made when it is not there
    std::size_t cache_bytes = 64UL << 20;        // blocks, filters and indexes, of all columns
    std::size_t data_buffer_bytes = 32UL << 20;  // one memtable of `data`; half of it for `log`
    rocksdb::Env* env = nullptr;                 // tests: io/rocksdb/unsynced_env.h. Outlives this
    // Is called, in a thread of RocksDB, when a flush or a compaction meets damage.
    std::function<void(const Error&)> on_damage = nullptr;
    std::size_t small_buffer_bytes = 4UL << 20;  // one memtable of each other column
    int compaction_threads = 1;
    int open_files_max = 512;
    int flush_threads =
        1;  // All stores of the process share so many, and their compaction threads.
  };

  // kIo when the directory cannot be used or another process has it, kCorrupt when what is in it
  // was damaged, kUnsupportedVersion when a newer release made it.
  static Result<std::unique_ptr<RocksdbStorage>> Open(const Options& options);

  // Changes nothing in the directory and takes no lock. Only these columns can be read, and what
  // another process writes later is not seen.
  static Result<std::unique_ptr<const Storage>> OpenReadOnly(const std::string& path,
                                                             const std::vector<Column>& columns);
  // Tells whether another process has the directory open for writing. Do not ask about one that
  // this process has open for writing: closing the lock file would release its lock.
  static bool IsInUse(const std::string& path);

  ~RocksdbStorage() override;
  RocksdbStorage(const RocksdbStorage&) = delete;
  RocksdbStorage& operator=(const RocksdbStorage&) = delete;

  // All of the batch or none of it; visible when this returns, durable after the next Sync.
  Result<Done> Apply(const WriteBatch& batch);
  Result<Done> Sync();
  // The same, but a full disk is an answer: false, and the batch is not there, or not all is
  // durable. Then Recover, until that is true as well, and beside nothing but reads; TryApply must
  // be tried again before any later batch (io/rocksdb/lasting_storage.h).
  Result<bool> TryApply(const WriteBatch& batch);
  // This one never waits for a flush or a compaction either.
  enum class Applied : std::uint8_t { kYes, kNoRoom, kStalled };
  Result<Applied> ApplyAtOnce(const WriteBatch& batch);
  Result<bool> TrySync();
  Result<bool> Recover();

  struct Table {
    std::string path;
    std::string crc32c;  // This covers the whole file. It is empty if an older release wrote that.
  };
  // The table and blob files that are in use. Any thread may ask.
  std::vector<Table> Tables() const;

  // While space is low, and for a while after, garbage is compacted away in steps that fit into it.
  void NoteFreeSpace(std::uint64_t free_bytes, bool is_low);
  // Whether such a step is running. It takes space until it ends.
  bool IsReclaiming() const;

  // Evicts what no longer fits. Any thread may call this.
  void ResizeCache(std::size_t bytes) const;
  std::size_t CachedBytes() const;

  // Until the store is closed, flushes and compactions put large rows into blob files, which later
  // compactions do not copy. Call this on the thread that applies.
  Result<Done> UseBlobFiles();

  // Adds the state of caches, memtables and compactions. Call this on the machine's thread.
  void Describe(api::Report& report) const;

  // Syncs, lets go of the directory, and notes the sizes of its files (store_inventory.h). Nothing
  // else may be called afterwards.
  Result<Done> Close();

  Result<std::optional<Bytes>> Get(Column column, ByteView key) const override;
  Result<std::vector<std::optional<Bytes>>> MultiGet(Column column,
                                                     const std::vector<Bytes>& keys) const override;
  Result<Done> Scan(Column column, ByteView from, ByteView to,
                    const std::function<bool(const Entry&)>& visit) const override;
  Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                        const std::function<bool(const Entry&)>& visit) const override;
  Result<Done> GetAhead(Column column, ByteView key) const override;
  bool GetCached(Column column, ByteView key, std::optional<Bytes>& value) const override;
  bool ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                  const std::function<bool(const Entry&)>& visit) const override;

 private:
  class Watch;

  rocksdb::Status Write(const WriteBatch& batch, bool may_wait);
  const rocksdb::ReadOptions& OptionsWithoutWaiting() const;
  rocksdb::Status Iterate(rocksdb::ReadOptions options, Column column, ByteView from, ByteView to,
                          Direction direction,
                          const std::function<bool(const Entry&)>& visit) const;
  rocksdb::Status IterateOnce(rocksdb::ReadOptions options, Column column, ByteView from,
                              ByteView to, Direction direction,
                              const std::function<bool(const Entry&)>& visit) const;

  explicit RocksdbStorage(std::string path);
  rocksdb::ColumnFamilyHandle* Family(Column column) const;
  Failure Failed(const char* attempt, const rocksdb::Status& status) const;
  // False when the disk is full, true when `status` is ok.
  Result<bool> RoomFor(const char* attempt, const rocksdb::Status& status) const;
  // The rest is of Recover. Rest waits until no flush runs or is ordered, nor a compaction runs.
  void Rest();
  rocksdb::Status ForgetSoftError();
  rocksdb::Status FlushOneByOne();
  rocksdb::Status ResumeStopped();

  std::string path_;
  std::unique_ptr<rocksdb::Env> table_env_;  // This is null if a test has brought its own.
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_;  // by Column, then RocksDB's own default
  std::unique_ptr<rocksdb::WriteBatch> scratch_;        // kept for its memory
  std::shared_ptr<Watch> watch_;
  std::unique_ptr<ManualCompactor> compactor_;  // This is null if the store is only read.
  mutable FetchedRows fetched_;
};

}  // namespace meridian::io
