#include "node/eviction/cache_scan.h"

#include <algorithm>
#include <utility>

#include "base/fail_stop.h"
#include "local/replica/key_walk.h"

namespace meridian::node {
namespace {

constexpr std::size_t kScannedBytesWorthARow = 1024;

}  // namespace

std::uint64_t LiveBytesOf(ByteView element, const crdt::Row& row) {
  std::uint64_t bytes = element.size();
  for (const crdt::Version& version : row.versions)
    bytes += version.value ? version.value->size() : 0;
  return bytes;
}

std::size_t CacheScan::Advance(const Turn& turn, const topology::Topology& topology,
                               std::uint64_t now_ms, std::size_t rows_max, std::vector<Key>& keys) {
  std::size_t work = 0;
  const Bytes from = range_.begin;
  OrStop(turn.Scan(Column::kData, from, range_.end, [&](const Entry& entry) {
    if (start_.empty() || !entry.key.starts_with(start_)) {
      Close(keys);
      start_ = entry.key.substr(0, entry.key.size() - crdt::ElementOf(entry.key).size());
      view_ = local::ViewOfSpace(topology, local::SpaceOfRow(entry.key), now_ms);
    }
    Take(entry);
    range_.begin.assign(entry.key).push_back('\0');
    work += 1 + entry.value.size() / kScannedBytesWorthARow;
    return work < rows_max;
  }));
  has_ended_ = work < rows_max && !turn.HasMissed();
  if (has_ended_) Close(keys);
  return work;
}

// A row that cannot be decoded is left to the audit.
void CacheScan::Take(const Entry& entry) {
  const ByteView element = entry.key.substr(start_.size());
  const Result<crdt::Row> row = crdt::DecodeRow(entry.value);
  if (!row) return;
  if (crdt::KindOfLife(element)) header_written_ = std::max(header_written_, row->MaxStamp());
  if (!view_.Add(element, *row)) return;
  key_.bytes += LiveBytesOf(element, *row);
  key_.written = std::max(key_.written, row->MaxStamp());
}

void CacheScan::Close(std::vector<Key>& keys) {
  const crdt::Stamp header_written = std::exchange(header_written_, {});
  if (key_.written == crdt::Stamp{}) return;
  Key key = std::exchange(key_, {});
  key.written = std::max(key.written, header_written);
  Result<crdt::RowKey> name = crdt::ParseStorageKey(start_);
  if (!name) return;
  key.bytes += name->key.size();
  key.name = std::move(*name);
  keys.push_back(std::move(key));
}

}  // namespace meridian::node
