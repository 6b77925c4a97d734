#include "io/rocksdb/rocksdb_storage.h"

#include <fcntl.h>
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>
#include <unistd.h>

#include "io/process/files.h"
#include "io/rocksdb/damage_status.h"
#include "io/rocksdb/log_file_watch.h"
#include "io/rocksdb/manual_compactor.h"
#include "io/rocksdb/rocksdb_calls.h"
#include "io/rocksdb/rocksdb_options.h"
#include "io/rocksdb/rocksdb_versions.h"
#include "io/rocksdb/storage_watch.h"
#include "io/rocksdb/store_inventory.h"
#include "io/rocksdb/table_files.h"

namespace meridian::io {
namespace {

constexpr std::size_t kScratchBytesKept = 8UL << 20;

ErrorCode CodeOf(const rocksdb::Status& status) {
  return MeansDamage(status) ? ErrorCode::kCorrupt : ErrorCode::kIo;
}

Failure OpenFailed(const std::string& path, const rocksdb::Status& status) {
  const std::string cause = " (" + status.ToString() + ")";
  if (status.IsIOError() &&
      (Mentions(status, "lock hold") || Mentions(status, "While lock file"))) {
    return Fail(ErrorCode::kIo, "data directory " + path +
                                    " is in use by another process; stop that one, or give this "
                                    "one a directory of its own" +
                                    cause);
  }
  if (MeansDamage(status)) {
    return Fail(ErrorCode::kCorrupt, "data directory " + path + " is damaged" + cause);
  }
  if (status.IsInvalidArgument() && Mentions(status, "Column families not opened")) {
    return Fail(ErrorCode::kUnsupportedVersion,
                "data directory " + path + " was written by a newer release" + cause);
  }
  return Fail(ErrorCode::kIo, "cannot open data directory " + path + cause);
}

}  // namespace

RocksdbStorage::RocksdbStorage(std::string path)
    : path_(std::move(path)),
      scratch_(std::make_unique<rocksdb::WriteBatch>()),
      watch_(std::make_shared<Watch>()) {}

RocksdbStorage::~RocksdbStorage() {
  if (db_ == nullptr) return;
  watch_->TellCompactions(nullptr);
  compactor_.reset();
  for (rocksdb::ColumnFamilyHandle* family : families_) {
    if (family != nullptr) db_->DestroyColumnFamilyHandle(family);
  }
}

Result<std::unique_ptr<RocksdbStorage>> RocksdbStorage::Open(const Options& options) {
  if (const auto made = MakeDirectories(options.path); !made) {
    return Fail(ErrorCode::kIo,
                "cannot make data directory " + options.path + ": " + made.error().message);
  }
  std::unique_ptr<RocksdbStorage> storage(new RocksdbStorage(options.path));
  rocksdb::DBOptions database = DatabaseOptions(options);
  storage->watch_->TellDamage(options.on_damage);
  if (options.env == nullptr) storage->table_env_ = NewTableReadingEnv();
  storage->env_ =
      NewLogWatchingEnv(options.env == nullptr ? storage->table_env_.get() : options.env,
                        [watch = storage->watch_] { watch->OnLogFailing(); });
  database.env = storage->env_.get();
  database.env->IncBackgroundThreadsIfNeeded(options.flush_threads, rocksdb::Env::HIGH);
  database.listeners.insert(database.listeners.begin(), storage->watch_);
  const rocksdb::Status status = OpenDatabase(storage->db_, database, options.path,
                                              ColumnFamilies(options), &storage->families_);
  if (!status.ok()) return OpenFailed(options.path, status);
  (void)RemoveInventory(StoreDirectory(options.path));  // The new MANIFEST has outdated it anyway.
  storage->compactor_ = std::make_unique<ManualCompactor>(
      *storage->db_, std::span(storage->families_).first(kColumnCount),
      [watch = storage->watch_] { return watch->has_failed(); });
  storage->watch_->TellCompactions(storage->compactor_.get());
  std::uint64_t blob_files = 0;
  storage->db_->GetAggregatedIntProperty(rocksdb::DB::Properties::kNumBlobFiles, &blob_files);
  if (blob_files != 0) storage->compactor_->LookAtBlobs();
  return storage;
}

Result<std::unique_ptr<const Storage>> RocksdbStorage::OpenReadOnly(
    const std::string& path, const std::vector<Column>& columns) {
  // Many directories may be open at once, and each is only scanned.
  const Options options{.path = path, .cache_bytes = 8UL << 20};
  const std::vector<rocksdb::ColumnFamilyDescriptor> all = ColumnFamilies(options);
  std::vector<std::size_t> places{kColumnCount};  // RocksDB insists on its default column.
  for (const Column column : columns) places.push_back(static_cast<std::size_t>(column));
  std::vector<rocksdb::ColumnFamilyDescriptor> wanted;
  wanted.reserve(places.size());
  for (const std::size_t place : places) wanted.push_back(all[place]);
  rocksdb::DBOptions database = DatabaseOptions(options);
  database.create_if_missing = false;
  database.create_missing_column_families = false;
  database.max_open_files = 32;
  std::unique_ptr<rocksdb::DB> db;
  std::vector<rocksdb::ColumnFamilyHandle*> opened;
  const rocksdb::Status status = OpenDatabaseReadOnly(db, database, path, wanted, &opened);
  if (!status.ok()) {
    return Fail(CodeOf(status), "cannot read data directory " + path + ": " + status.ToString());
  }
  std::unique_ptr<RocksdbStorage> storage(new RocksdbStorage(path));
  storage->db_ = std::move(db);
  storage->families_.resize(all.size());
  for (std::size_t i = 0; i < places.size(); ++i) storage->families_[places[i]] = opened[i];
  return std::unique_ptr<const Storage>(std::move(storage));
}

bool RocksdbStorage::IsInUse(const std::string& path) {
  const int file = ::open((path + "/LOCK").c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  const bool is_locked = ::fcntl(file, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  ::close(file);
  return is_locked;
}

rocksdb::ColumnFamilyHandle* RocksdbStorage::Family(Column column) const {
  return families_[static_cast<std::size_t>(column)];
}

Failure RocksdbStorage::Failed(const char* attempt, const rocksdb::Status& status) const {
  return Fail(CodeOf(status),
              std::string(attempt) + " data directory " + path_ + ": " + status.ToString());
}

Result<bool> RocksdbStorage::RoomFor(const char* attempt, const rocksdb::Status& status) const {
  if (status.ok()) return true;
  // Incomplete: a write that would have to wait for a flush or a compaction, after one had no room.
  if (LacksRoom(status) || status.IsBusy() || status.IsIncomplete()) return false;
  return Failed(attempt, status);
}

namespace {

Result<Done> DoneOr(const Result<bool>& room, const std::string& path) {
  if (!room) return room.failure();
  if (!*room) return Fail(ErrorCode::kIo, "no space left for data directory " + path);
  return Done{};
}

}  // namespace

Result<Done> RocksdbStorage::Apply(const WriteBatch& batch) {
  return DoneOr(TryApply(batch), path_);
}

Result<Done> RocksdbStorage::Sync() {
  return DoneOr(TrySync(), path_);
}

rocksdb::Status RocksdbStorage::Write(const WriteBatch& batch, bool may_wait) {
  CountNothing();
  rocksdb::Status filled = watch_->Fill(*db_, families_.back(), may_wait);
  if (!filled.ok()) return filled;
  scratch_->Clear();
  for (const meridian::Write& write : batch.writes) {
    rocksdb::Status staged =
        write.value ? scratch_->Put(Family(write.column), SliceOf(write.key), SliceOf(*write.value))
                    : scratch_->Delete(Family(write.column), SliceOf(write.key));
    if (!staged.ok()) return staged;
  }
  rocksdb::WriteOptions options;
  options.no_slowdown = !may_wait;
  rocksdb::Status written = db_->Write(options, scratch_.get());
  fetched_.Forget(batch);
  // Its buffer would stay as large as the largest batch.
  if (scratch_->GetDataSize() > kScratchBytesKept)
    scratch_ = std::make_unique<rocksdb::WriteBatch>();
  return written;
}

Result<bool> RocksdbStorage::TryApply(const WriteBatch& batch) {
  if (batch.writes.empty()) return true;
  if (watch_->has_failed()) return false;
  return RoomFor("writing to", Write(batch, true));
}

Result<RocksdbStorage::Applied> RocksdbStorage::ApplyAtOnce(const WriteBatch& batch) {
  if (batch.writes.empty()) return Applied::kYes;
  if (watch_->has_failed()) return Applied::kNoRoom;
  const rocksdb::Status status = Write(batch, false);
  if (status.IsIncomplete()) return Applied::kStalled;
  const Result<bool> room = RoomFor("writing to", status);
  if (!room) return room.failure();
  return *room ? Applied::kYes : Applied::kNoRoom;
}

Result<bool> RocksdbStorage::TrySync() {
  if (!watch_->BeginSync()) return false;
  const rocksdb::Status synced = db_->SyncWAL();
  watch_->EndSync();
  return RoomFor("syncing", synced);
}

void RocksdbStorage::Rest() {
  db_->PauseBackgroundWork();  // returns when nothing runs; as nobody writes, nothing is ordered
  db_->ContinueBackgroundWork();
}

// After the first Resume RocksDB refuses writes for a soft error too, and forgets it at once when
// it is to resume; before, it does neither.
rocksdb::Status RocksdbStorage::ForgetSoftError() {
  db_->PauseBackgroundWork();  // no compaction can fail meanwhile
  rocksdb::Status forgotten;
  if (watch_->is_soft()) {
    watch_->ForgetErrors();
    forgotten = db_->Resume();
  }
  db_->ContinueBackgroundWork();
  return forgotten;
}

rocksdb::Status RocksdbStorage::FlushOneByOne() {
  rocksdb::FlushOptions now;
  now.allow_write_stall = true;  // else it waits for flushes that wait for it
  for (rocksdb::ColumnFamilyHandle* family : families_) {
    rocksdb::Status flushed = db_->Flush(now, family);
    const auto remaining = [&] {
      std::uint64_t memtables = 0;
      db_->GetIntProperty(family, rocksdb::DB::Properties::kNumImmutableMemTable, &memtables);
      return memtables;
    };
    if (flushed.ok() && remaining() > 0) {
      Rest();  // after the first recovery Flush does not wait
      if (remaining() > 0) flushed = rocksdb::Status::Busy();
    }
    // One of a compaction that failed just when ResumeStopped ended.
    if (LacksRoom(flushed) && !watch_->is_stopped()) watch_->SetSoft();
    if (!flushed.ok()) return flushed;
  }
  return ResumeFileDeletions(*db_);  // which a manifest that had no room ended
}

rocksdb::Status RocksdbStorage::ResumeStopped() {
  Rest();  // a compaction that failed beside it would end it before its flushes end
  watch_->SetFailed(false);
  rocksdb::Status resumed = db_->Resume();
  if (resumed.ok()) watch_->ForgetErrors();
  return resumed;
}

// A log that could not be written or synced cannot be trusted to be so by a second attempt: what it
// should hold is written out from memory. Flushes do so; but they cannot leave a log that is torn,
// and fail. That stops background work, and Resume does then what they could not.
//
// Nothing here waits for ever. PauseBackgroundWork waits for what runs or has its turn. Each flush
// that is waited for is the only one ordered, and keeps its turn since nothing else stops
// background work; and if it fails it stops background work, or Resume itself, which ends the wait.
Result<bool> RocksdbStorage::Recover() {
  CountNothing();
  compactor_->SetPaused(true);
  watch_->SetFailed(false);
  rocksdb::Status status;
  if (!watch_->is_stopped()) {
    status = ForgetSoftError();
    // Not while writes are stalled, which the flushes end.
    const bool filled = watch_->Fill(*db_, families_.back(), false).ok();
    Rest();
    watch_->LetFlushesStop(true);
    if (status.ok()) status = FlushOneByOne();
    watch_->LetFlushesStop(false);
    if (status.ok() && !filled) status = rocksdb::Status::Busy();
  }
  if (watch_->is_stopped()) status = ResumeStopped();
  const Result<bool> room = RoomFor("recovering", status);
  if (!room) return room;
  if (!*room) watch_->SetFailed(true);
  const bool has_recovered = !watch_->has_failed();
  compactor_->SetPaused(!has_recovered);
  return has_recovered;
}

void RocksdbStorage::NoteFreeSpace(std::uint64_t free_bytes, bool is_low) {
  compactor_->NoteFreeSpace(free_bytes, is_low);
}

bool RocksdbStorage::IsReclaiming() const {
  return compactor_->IsReclaiming();
}

std::vector<RocksdbStorage::Table> RocksdbStorage::Tables() const {
  std::vector<rocksdb::LiveFileMetaData> files;
  db_->GetLiveFilesMetaData(&files);
  rocksdb::ColumnFamilyMetaData data;
  db_->GetColumnFamilyMetaData(Family(Column::kData), &data);
  std::vector<Table> tables;
  tables.reserve(files.size() + data.blob_files.size());
  for (const rocksdb::LiveFileMetaData& file : files) {
    tables.push_back({path_ + file.name, file.file_checksum});
  }
  for (const rocksdb::BlobMetaData& file : data.blob_files) {
    tables.push_back({path_ + file.blob_file_name, file.checksum_value});
  }
  return tables;
}

Result<Done> RocksdbStorage::Close() {
  const Result<Done> synced = Sync();
  watch_->TellCompactions(nullptr);
  compactor_.reset();
  for (rocksdb::ColumnFamilyHandle* family : families_) db_->DestroyColumnFamilyHandle(family);
  families_.clear();
  const rocksdb::Status status = db_->Close();
  db_.reset();
  if (!synced) return synced;
  if (!status.ok()) return Failed("closing", status);
  // A full disk may have no room for it. The next start then judges the store as after a crash.
  (void)WriteInventory(StoreDirectory(path_));
  return Done{};
}

}  // namespace meridian::io
