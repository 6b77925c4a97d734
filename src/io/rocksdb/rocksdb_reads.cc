// The reads of RocksdbStorage: those that may wait for the disk, and those that must not.

#include <rocksdb/db.h>

#include "io/rocksdb/damage_status.h"
#include "io/rocksdb/manual_compactor.h"
#include "io/rocksdb/rocksdb_calls.h"
#include "io/rocksdb/rocksdb_options.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/table_files.h"

namespace meridian::io {
namespace {

// A longer run of deletion markers within one key is worth a compaction.
constexpr std::uint64_t kMarkersInARowMax = 1000;

// One for all reads: making it costs as much as a memtable lookup.
const rocksdb::ReadOptions kRead = CheckedReadOptions();
const rocksdb::ReadOptions kReadCached = [] {
  rocksdb::ReadOptions options = CheckedReadOptions();
  options.read_tier = rocksdb::kBlockCacheTier;
  return options;
}();

bool IsWithinOneKey(Column column, ByteView from, ByteView to) {
  return column == Column::kData && from.size() >= kKeyPrefixBytes &&
         to.starts_with(from.substr(0, kKeyPrefixBytes));
}

}  // namespace

const rocksdb::ReadOptions& RocksdbStorage::OptionsWithoutWaiting() const {
  return table_env_ != nullptr && !IsTableBeingOpened() ? kRead : kReadCached;
}

Result<std::optional<Bytes>> RocksdbStorage::Get(Column column, ByteView key) const {
  CountNothing();
  Bytes value;
  const rocksdb::Status status = db_->Get(kRead, Family(column), SliceOf(key), &value);
  if (status.IsNotFound()) return std::optional<Bytes>();
  if (!status.ok()) return Failed("reading from", status);
  return std::optional<Bytes>(std::move(value));
}

Result<std::vector<std::optional<Bytes>>> RocksdbStorage::MultiGet(
    Column column, const std::vector<Bytes>& keys) const {
  CountNothing();
  std::vector<rocksdb::Slice> slices;
  slices.reserve(keys.size());
  for (const Bytes& key : keys) slices.push_back(SliceOf(key));
  std::vector<rocksdb::PinnableSlice> values(keys.size());
  std::vector<rocksdb::Status> statuses(keys.size());
  db_->MultiGet(kRead, Family(column), keys.size(), slices.data(), values.data(), statuses.data());

  std::vector<std::optional<Bytes>> found(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (statuses[i].IsNotFound()) continue;
    if (!statuses[i].ok()) return Failed("reading from", statuses[i]);
    found[i].emplace(values[i].data(), values[i].size());
  }
  return found;
}

Result<Done> RocksdbStorage::GetAhead(Column column, ByteView key) const {
  if (column != Column::kData) return Storage::GetAhead(column, key);
  const std::uint64_t ticket = fetched_.Expect(key);
  Result<std::optional<Bytes>> value = Get(column, key);
  if (!value) return value.failure();
  fetched_.Put(key, ticket, *std::move(value));
  return Done{};
}

// RocksDB 7.8.3 reports a key whose table is not open as found, with an empty value. So an empty
// value counts as a miss. Nothing that is looked up by its key has one.
bool RocksdbStorage::GetCached(Column column, ByteView key, std::optional<Bytes>& value) const {
  if (column == Column::kData && fetched_.Take(key, value)) return true;
  CountNothing();
  Bytes found;
  NoWaiting scope;
  const rocksdb::Status status =
      db_->Get(OptionsWithoutWaiting(), Family(column), SliceOf(key), &found);
  if (scope.has_missed()) return false;
  if (status.IsNotFound()) {
    value.reset();
    return true;
  }
  if (!status.ok() || found.empty()) return false;
  value = std::move(found);
  return true;
}

// RocksDB tells of a run of markers only by giving up. A second iterator then reads the rest.
rocksdb::Status RocksdbStorage::Iterate(rocksdb::ReadOptions options, Column column, ByteView from,
                                        ByteView to, Direction direction,
                                        const std::function<bool(const Entry&)>& visit) const {
  if (compactor_ == nullptr || !IsWithinOneKey(column, from, to)) {
    return IterateOnce(options, column, from, to, direction, visit);
  }
  Bytes last;
  const auto visit_and_remember = [&](const Entry& entry) {
    last = entry.key;
    return visit(entry);
  };
  options.max_skippable_internal_keys = kMarkersInARowMax;
  rocksdb::Status status = IterateOnce(options, column, from, to, direction, visit_and_remember);
  if (!status.IsIncomplete() || !Mentions(status, "Too many internal keys")) return status;
  if (!last.empty() && direction == Direction::kForward) from = last += '\0';
  if (!last.empty() && direction == Direction::kBackward) to = last;
  compactor_->NoteMarkers(from, to);
  options.max_skippable_internal_keys = 0;
  return IterateOnce(options, column, from, to, direction, visit);
}

rocksdb::Status RocksdbStorage::IterateOnce(rocksdb::ReadOptions options, Column column,
                                            ByteView from, ByteView to, Direction direction,
                                            const std::function<bool(const Entry&)>& visit) const {
  CountNothing();
  const bool is_forward = direction == Direction::kForward;
  const rocksdb::Slice lowest = SliceOf(from);
  const rocksdb::Slice bound = SliceOf(to);
  // Lets RocksDB stop at the bounds instead of stepping over what was deleted beyond them.
  if (!is_forward) options.iterate_lower_bound = &lowest;
  if (!to.empty()) options.iterate_upper_bound = &bound;
  // The Bloom filters then spare the files that lack the key. RocksDB 7.8.3 can pick the wrong
  // partition of a filter when it seeks backward, so such scans do without.
  if (is_forward && IsWithinOneKey(column, from, to)) options.total_order_seek = false;
  const std::unique_ptr<rocksdb::Iterator> rows(db_->NewIterator(options, Family(column)));
  is_forward ? rows->Seek(lowest) : rows->SeekToLast();
  for (; rows->Valid(); is_forward ? rows->Next() : rows->Prev()) {
    const rocksdb::Slice key = rows->key();
    const rocksdb::Slice value = rows->value();
    if (!visit({{key.data(), key.size()}, {value.data(), value.size()}})) break;
  }
  return rows->status();
}

Result<Done> RocksdbStorage::Scan(Column column, ByteView from, ByteView to,
                                  const std::function<bool(const Entry&)>& visit) const {
  const rocksdb::Status status = Iterate(kRead, column, from, to, Direction::kForward, visit);
  if (!status.ok()) return Failed("reading from", status);
  return Done{};
}

Result<Done> RocksdbStorage::ScanBack(Column column, ByteView from, ByteView to,
                                      const std::function<bool(const Entry&)>& visit) const {
  const rocksdb::Status status = Iterate(kRead, column, from, to, Direction::kBackward, visit);
  if (!status.ok()) return Failed("reading from", status);
  return Done{};
}

bool RocksdbStorage::ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                                const std::function<bool(const Entry&)>& visit) const {
  NoWaiting scope;
  const auto visit_unless_missed = [&](const Entry& entry) {
    return !scope.has_missed() && scope.Outside([&] { return visit(entry); });
  };
  return Iterate(OptionsWithoutWaiting(), column, from, to, direction, visit_unless_missed).ok() &&
         !scope.has_missed();
}

}  // namespace meridian::io
