#include "local/salvage/salvage.h"

#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/fail_stop.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "crdt/row_update.h"

namespace meridian::local {
namespace {

constexpr std::size_t kSalvageBatchBytes = 256 << 10;

}  // namespace

topology::Ring RingOfSalvage(const topology::Topology& file, const DiskIdentity& identity) {
  const ProcessId self = NodeProcess(identity.self().region, identity.self().node);
  if (!identity.view()) return {file, self};
  topology::Ring ring = topology::Ring::Unknown(file, self);
  ring.Adopt(*identity.view());
  return ring;
}

Salvage::Salvage(const topology::Topology& file, const DiskIdentity& identity, const Storage& disk,
                 Apply apply)
    : ring_(RingOfSalvage(file, identity)), turn_(ring_.self(), disk), apply_(std::move(apply)) {
  MERIDIAN_CHECK(!OrStop(disk.Get(Column::kMeta, kOwnerKey)));
  for (Write& record : identity.Records()) {
    turn_.Put(record.column, std::move(record.key), std::move(*record.value));
  }
  if (!identity.has_owner()) {
    // The oldest format never finalizes an upgrade by accident, and peers tell a newer one.
    ClaimDisk(turn_, identity.self());
    WriteBatchOut();
    SetDiskFormat(turn_, identity.self(), kOldestFormat);
  }
  WriteBatchOut();
  replica_.Start();
  // The disk check does this as well, but that of release 0.2 only if a peer answers.
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    replica_.log().MarkIncomplete(key);
  }
}

void Salvage::TakeRow(const Entry& entry) {
  if (!written_) return;
  Result<crdt::RowKey> key = crdt::ParseStorageKey(entry.key);
  Result<crdt::Row> row = crdt::DecodeRow(entry.value);
  if (!key || !row) {
    ++undecodable_;
    return;
  }
  replica_.Apply({std::move(*key), std::move(*row), {}});
  Took(entry);
}

void Salvage::TakeHint(const Entry& entry) {
  if (!written_) return;
  Result<crdt::RowKey> key = crdt::ParseStorageKey(entry.key);
  Result<Hint> hint = DecodeHint(entry.value);
  if (!key || !hint) {
    ++undecodable_;
    return;
  }
  if (ring_.ListOf(ring_.PartitionOfToken(key->placement, key->token())) == nullptr) return;
  crdt::RowUpdate update{std::move(*key), std::move(hint->row), {}};
  for (const auto& [actor, sequences] : hint->listed.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) {
      for (std::uint64_t sequence = interval.first; sequence <= interval.last; ++sequence) {
        update.listed.push_back({actor, sequence});
      }
    }
  }
  const std::chrono::milliseconds since(static_cast<std::int64_t>(hint->since_ms));
  hints_.KeepOwn({{}, WallTime(since)}, update, hint->needed, hint->absent);
  Took(entry);
}

void Salvage::Took(const Entry& entry) {
  batch_bytes_ += entry.key.size() + entry.value.size();
  if (batch_bytes_ >= kSalvageBatchBytes) WriteBatchOut();
}

void Salvage::WriteBatchOut() {
  batch_bytes_ = 0;
  const WriteBatch batch = turn_.Take().writes;
  if (written_ && !batch.writes.empty()) written_ = apply_(batch);
}

Result<SalvageCounts> Salvage::Finish() {
  WriteBatchOut();
  if (written_) replica_.log().Checkpoint();
  WriteBatchOut();
  if (!written_) return written_.failure();
  return SalvageCounts{replica_.counters().rows_applied, hints_.total().rows(), undecodable_};
}

}  // namespace meridian::local
