#include "local/replica/log_keys.h"

#include <algorithm>

#include "base/big_endian.h"
#include "base/hash.h"
#include "base/joined.h"
#include "crdt/row_key.h"
#include "crdt/types/header.h"

namespace meridian::local {
namespace {

constexpr char kLogVersion = 1;
constexpr std::size_t kPartitionBytes = 4;
constexpr std::size_t kLogKeyBytes = kPartitionBytes + 16;
constexpr std::size_t kExpiryKeyBytes = kPartitionBytes + 24;
constexpr std::size_t kPlacementAndToken = 10;

void AppendPartition(Bytes& out, crdt::PartitionKey partition) {
  AppendBigEndian(out, partition.placement.value);
  AppendBigEndian(out, partition.partition.value);
}

}  // namespace

Bytes LogKey(crdt::PartitionKey partition, const crdt::Dot& dot) {
  return Bytes(ByteView(BigEndian(partition.placement.value, partition.partition.value,
                                  dot.actor.packed, dot.sequence)));
}

Bytes LogEnd(crdt::PartitionKey partition) {
  return LogKey(partition, {{UINT64_MAX}, UINT64_MAX}) + '\xff';
}

crdt::Dot DotOfLogKey(ByteView log_key) {
  MERIDIAN_CHECK(log_key.size() == kLogKeyBytes);
  return {{ReadBigEndian<std::uint64_t>(log_key.substr(kPartitionBytes))},
          ReadBigEndian<std::uint64_t>(log_key.substr(kPartitionBytes + 8))};
}

// The entries of timers, marks and carried deadlines are about the row, whatever versions it has by
// then, so they name no dot of its own.
std::vector<Expiry> ExpiriesOf(ByteView storage_key, const crdt::Row& row) {
  std::vector<Expiry> expiries;
  bool has_deadlines = false;
  for (const crdt::Version& version : row.versions) {
    if (version.expires_ms != 0) expiries.push_back({version.expires_ms, version.dot});
    has_deadlines |= version.is_header || version.lineage.deadline_ms != 0;
  }
  if (has_deadlines) {
    const crdt::Dot of_row{{}, HashOf(storage_key)};
    for (const std::uint64_t due_ms : crdt::DueInstantsOf(row))
      expiries.push_back({due_ms, of_row});
  }
  std::ranges::sort(expiries);
  return expiries;
}

Bytes ExpiryKey(crdt::PartitionKey partition, const Expiry& expiry) {
  Bytes key;
  key.reserve(kExpiryKeyBytes);
  AppendPartition(key, partition);
  AppendBigEndian(key, expiry.expires_ms);
  AppendBigEndian(key, expiry.dot.actor.packed);
  AppendBigEndian(key, expiry.dot.sequence);
  return key;
}

Expiry ExpiryOfKey(ByteView key) {
  MERIDIAN_CHECK(key.size() == kExpiryKeyBytes);
  const auto number = [&](std::size_t place) {
    return ReadBigEndian<std::uint64_t>(key.substr(kPartitionBytes + 8 * place));
  };
  return {number(0), {{number(1)}, number(2)}};
}

Bytes LogValue(ByteView storage_key) {
  return Joined(ByteView(&kLogVersion, 1), storage_key.substr(kPlacementAndToken));
}

Result<Bytes> StorageKeyOfLog(crdt::PartitionKey partition, ByteView value) {
  if (value.size() < 5 || value[0] != kLogVersion) {
    return Fail(ErrorCode::kCorrupt, "log row has an unknown format");
  }
  crdt::RowKey key;
  key.placement = partition.placement;
  key.space.value = ReadBigEndian<std::uint16_t>(value.substr(1));
  const std::size_t size = ReadBigEndian<std::uint16_t>(value.substr(3));
  const ByteView rest = value.substr(5);
  if (size > rest.size()) return Fail(ErrorCode::kCorrupt, "log row is cut short");
  key.key = Bytes(rest.substr(0, size));
  key.element = Bytes(rest.substr(size));
  return crdt::StorageKey(key);
}

Bytes SeenCheckpointKey(crdt::PartitionKey partition) {
  Bytes key = "seen";
  AppendPartition(key, partition);
  return key;
}

Bytes FloorKey(crdt::PartitionKey partition) {
  Bytes key = "floor";
  AppendPartition(key, partition);
  return key;
}

Bytes IncompleteKey(crdt::PartitionKey partition) {
  Bytes key = "filling";
  AppendPartition(key, partition);
  return key;
}

}  // namespace meridian::local
