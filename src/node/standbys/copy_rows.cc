#include "node/standbys/copy_rows.h"

#include <utility>

#include "local/replica/partition_range.h"
#include "types/entry_reader.h"

namespace meridian::node {
namespace {

std::optional<Bytes> ValueOfCopyRow(const crdt::Row& row) {
  const std::optional<ByteView> value = types::ShownValueIn(crdt::Policy::kLww, row, 0);
  return value ? std::optional(Bytes(*value)) : std::nullopt;
}

}  // namespace

crdt::Row WithEmptyValues(crdt::Row row) {
  for (crdt::Version& version : row.versions) {
    if (version.value) version.value.emplace();
  }
  return row;
}

crdt::RowKey KeyOfHomeRow(const topology::Topology& topology, PlacementId placement,
                          const homelog::RowName& row) {
  if (row.space != NamespaceId{}) return {placement, row.space, row.key, {}};
  const types::HomeLayout layout(topology.PartitionOfHome(placement), topology.partition_bits);
  return {placement, {}, layout.LogRow(row.key), {}};
}

CopyRows::Touched& CopyRows::Find(const homelog::RowName& row) {
  const auto [at, is_new] = touched_.try_emplace(row);
  Touched& touched = at->second;
  if (is_new) {
    touched.key = KeyOfHomeRow(topology_, placement_, row);
    crdt::Row stored = rows_.Find(touched.key);
    touched.value = ValueOfCopyRow(stored);
    touched.before = WithEmptyValues(std::move(stored));
  }
  return touched;
}

void CopyRows::Write(const homelog::RowName& row, std::optional<Bytes> value) {
  Touched& touched = Find(row);
  touched.value = std::move(value);
  touched.is_written = true;
}

homelog::Rows::Listing CopyRows::List(const Bytes& from, const Bytes& to, std::size_t rows_max) {
  const auto range = local::PartitionRange::Of({placement_, topology_.PartitionOfHome(placement_)},
                                               topology_.partition_bits);
  // The range of the very last partition has no end.
  Bytes end =
      range.end.empty() ? Bytes(sizeof(PlacementId) + sizeof(Token) + 1, '\xff') : range.end;
  if (!to.empty()) end = std::min(end, to);
  std::map<Bytes, crdt::Row> read;
  const Bytes until =
      rows_.Read({std::max(from, range.begin), end, static_cast<std::uint32_t>(rows_max)}, read);
  Listing listing{.until = until == end ? to : until};
  for (const auto& [place, row] : read) {
    Result<crdt::RowKey> key = crdt::ParseStorageKey(place);
    if (place >= until || !key || key->space == NamespaceId{}) continue;
    if (std::optional<Bytes> value = ValueOfCopyRow(row)) {
      listing.rows.push_back({{key->space, std::move(key->key)}, std::move(value)});
    }
  }
  return listing;
}

Bytes CopyRows::PlaceOf(const homelog::RowName& row) const {
  return crdt::StorageKey(KeyOfHomeRow(topology_, placement_, row));
}

void CopyRows::MoveWritesTo(local::RangeDecision& decided) {
  for (auto& [name, touched] : touched_) {
    if (!touched.is_written) continue;
    decided.decision.writes.push_back(
        {decided.keys.size(), std::move(touched.value), 0, touched.stamp});
    decided.keys.push_back(std::move(touched.key));
    decided.before.push_back(std::move(touched.before));
  }
}

}  // namespace meridian::node
