#include "io/rocksdb/damaged_store.h"

#include <rocksdb/db.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/write_batch.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "base/big_endian.h"
#include "io/process/files.h"
#include "io/rocksdb/blob_records.h"
#include "io/rocksdb/record_log.h"
#include "io/rocksdb/rocksdb_options.h"
#include "io/rocksdb/rocksdb_versions.h"
#include "io/rocksdb/store_inspection.h"

namespace meridian::io {
namespace {

// The keys from `from` to before `to`. An empty `to` is the end of all keys.
struct KeyRange {
  Bytes from;
  Bytes to;
};
using NewCursor = std::function<rocksdb::Iterator*()>;

// The first key from which a scan gets under way again. Steps through the first eight bytes of the
// keys double, so that a range of any size takes at most 64 attempts. Empty: there is none.
Bytes ReadableBehind(const NewCursor& new_cursor, Bytes key) {
  key.resize(8);
  std::uint64_t place = ReadBigEndian<std::uint64_t>(key);
  for (std::uint64_t step = 1; step != 0 && step <= UINT64_MAX - place; step *= 2) {
    place += step;
    key.clear();
    AppendBigEndian(key, place);
    const std::unique_ptr<rocksdb::Iterator> cursor(new_cursor());
    cursor->Seek(key);
    if (cursor->status().ok()) return key;
  }
  return {};
}

// Returns the ranges that it has skipped.
std::vector<KeyRange> ScanAroundDamage(const NewCursor& new_cursor, KeyRange range,
                                       const DamagedStore::Visit& visit) {
  std::vector<KeyRange> skipped;
  const auto is_behind = [&](ByteView key) { return !range.to.empty() && key >= range.to; };
  while (!is_behind(range.from)) {
    const std::unique_ptr<rocksdb::Iterator> cursor(new_cursor());
    for (cursor->Seek(range.from); cursor->Valid(); cursor->Next()) {
      const Entry entry{cursor->key().ToStringView(), cursor->value().ToStringView()};
      if (is_behind(entry.key)) return skipped;
      visit(entry);
      range.from = entry.key;
    }
    if (cursor->status().ok()) break;
    skipped.push_back({range.from, ReadableBehind(new_cursor, range.from)});
    range.from = skipped.back().to;
    if (range.from.empty()) break;
  }
  return skipped;
}

void ReadTableRanges(const std::string& path, const std::string& family,
                     const std::vector<KeyRange>& ranges, const DamagedStore::Visit& visit) {
  rocksdb::SstFileReader table{rocksdb::Options()};
  if (!table.Open(path).ok() || table.GetTableProperties()->column_family_name != family) return;
  for (const KeyRange& range : ranges) {
    ScanAroundDamage([&] { return table.NewIterator(CheckedReadOptions()); }, range, visit);
  }
}

}  // namespace

class DamagedStore::LogCollector final : public rocksdb::WriteBatch::Handler {
 public:
  explicit LogCollector(std::array<LastWrites, kColumnCount>& logged) : logged_(logged) {}

  rocksdb::Status PutCF(std::uint32_t family, const rocksdb::Slice& key,
                        const rocksdb::Slice& value) override {
    return Note(family, key, value.ToString());
  }
  rocksdb::Status DeleteCF(std::uint32_t family, const rocksdb::Slice& key) override {
    return Note(family, key, std::nullopt);
  }

 private:
  // RocksDB's own family is number 0, and the others were created in the order of the columns.
  rocksdb::Status Note(std::uint32_t family, const rocksdb::Slice& key,
                       std::optional<Bytes> value) {
    if (family != 0 && family <= kColumnCount) {
      logged_[family - 1].insert_or_assign(key.ToString(), std::move(value));
    }
    return rocksdb::Status::OK();
  }

  std::array<LastWrites, kColumnCount>& logged_;
};

DamagedStore::DamagedStore(StoreDirectory directory) : directory_(std::move(directory)) {
  ReadLogs();
  // With half a MANIFEST the store would open, and lack the newest tables.
  if (DamageOfManifest(directory_).empty()) OpenReadOnly();
}

DamagedStore::~DamagedStore() {
  for (rocksdb::ColumnFamilyHandle* family : families_) db_->DestroyColumnFamilyHandle(family);
}

void DamagedStore::ReadLogs() {
  LogCollector collector(logged_);
  for (const std::string& path : directory_.Logs()) {
    const Result<Bytes> log = ReadFile(path);
    if (!log) continue;
    ReadRecordLog(*log, [&](ByteView record) {
      rocksdb::WriteBatch(Bytes(record)).Iterate(&collector).PermitUncheckedError();
    });
  }
}

void DamagedStore::OpenReadOnly() {
  const RocksdbStorage::Options options{.path = directory_.path()};
  rocksdb::DBOptions database = DatabaseOptions(options);
  database.create_if_missing = false;
  database.create_missing_column_families = false;
  database.wal_recovery_mode = rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords;
  database.paranoid_checks = false;  // A table that does not open then fails only its own range.
  const rocksdb::Status opened =
      OpenDatabaseReadOnly(db_, database, options.path, ColumnFamilies(options), &families_);
  if (!opened.ok()) families_.clear();
}

void DamagedStore::Read(Column column, const Visit& visit) const {
  const auto place = static_cast<std::size_t>(column);
  const LastWrites& logged = logged_[place];
  const Visit unless_deleted = [&](const Entry& entry) {
    const auto last = logged.find(entry.key);
    if (last == logged.end() || last->second) visit(entry);
  };
  std::vector<KeyRange> skipped(1);
  if (db_ != nullptr) {
    const auto new_cursor = [&] {
      return db_->NewIterator(CheckedReadOptions(), families_[place]);
    };
    skipped = ScanAroundDamage(new_cursor, {}, unless_deleted);
  }
  const Visit following_blobs = [&](const Entry& entry) {
    const auto reference = column == Column::kData ? BlobReferenceIn(entry.value) : std::nullopt;
    if (!reference) return unless_deleted(entry);
    const std::optional<Bytes> value = ReadBlob(directory_.path(), entry.key, *reference);
    if (value) unless_deleted({entry.key, *value});
  };
  if (!skipped.empty()) {
    const std::string family = ColumnFamilies({})[place].name;
    for (const std::string& table : directory_.Tables()) {
      ReadTableRanges(table, family, skipped, following_blobs);
    }
  }
  for (const auto& [key, value] : logged) {
    if (value) visit({key, *value});
  }
}

}  // namespace meridian::io
