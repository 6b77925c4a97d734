#include "node/transaction_rows.h"

#include "api/command.h"

namespace meridian::node {
namespace {

constexpr std::size_t kTransactionRowsMax = 20'000;

constexpr std::size_t kTransactionWorkMax = 500'000;  // the node does nothing else meanwhile

std::size_t ValueBytesIn(const crdt::Row& row) {
  std::size_t bytes = 0;
  for (const crdt::Version& one : row.versions) bytes += one.value ? one.value->size() : 0;
  return bytes;
}

}  // namespace

void TransactionRows::Scan(const crdt::RowKey& from, const Bytes& to, const Visitor& visit) {
  if (++work_ > kTransactionWorkMax) return;
  const Bytes first = StorageKey(from);
  const Bytes end = StorageKey(from.With(to));
  const Bytes known = std::min(end, told_.KnownUntil(first));
  for (auto at = rows_.lower_bound(first); at != rows_.end() && at->first < known; ++at) {
    work_ += 1 + ValueBytesIn(at->second) / 1024;
    if (work_ > kTransactionWorkMax) return;
    latest_ = std::max(latest_, at->second.MaxStamp());
    if (!visit(crdt::ElementOf(at->first), at->second)) return;
  }
  if (known < end) missed_[known] = std::max(missed_[known], end);
}

crdt::Row TransactionRows::Find(const crdt::RowKey& key) {
  crdt::Row found;
  Scan(key, key.element + '\0', [&](ByteView, const crdt::Row& row) {
    found = row;
    return false;
  });
  return found;
}

void TransactionRows::Write(const crdt::RowKey& key, crdt::Version version) {
  const crdt::Row before = Find(key);
  crdt::Row& row = rows_[StorageKey(key)];
  row.versions = {std::move(version)};
  written_bytes_ += ValueBytesIn(row);
  if (written_.insert(key).second) {
    written_bytes_ += key.key.size() + key.element.size();
  } else if (!HasMissed()) {
    written_bytes_ -= ValueBytesIn(before);
  }
}

bool TransactionRows::IsTooLarge() const {
  if (work_ > kTransactionWorkMax) return true;
  if (std::max(written_.size(), missed_.size()) > kTransactionRowsMax) return true;
  return written_bytes_ > api::Transact::kBytesMax || (HasMissed() && is_full_);
}

TransactionRows::TransactionRows(const local::RangeRows& told) : told_(told), rows_(told.rows()) {
  std::size_t bytes = 0;
  for (const auto& [key, row] : rows_) bytes += key.size() + ValueBytesIn(row);
  is_full_ = rows_.size() > kTransactionRowsMax || bytes > api::Transact::kBytesMax;
}

// Each further round reads four times as far.
local::RangeDecision TransactionRows::Decision(bool writes, bool reads_ahead) const {
  local::RangeDecision decided;
  if (IsTooLarge()) return decided;
  const auto rows_max = static_cast<std::uint32_t>(
      std::clamp<std::size_t>(4 * rows_.size(), 500, kTransactionRowsMax));
  for (const auto& [from, to] : missed_) decided.more.push_back({from, to, rows_max});
  if (HasMissed() && reads_ahead && rows_.size() < kTransactionRowsMax / 8) {
    const Bytes& missed = missed_.begin()->first;
    const Bytes start = missed.substr(0, missed.size() - crdt::ElementOf(missed).size());
    decided.more.push_back({told_.KnownUntil(start), start + '\xff', rows_max});
  }
  if (HasMissed() || !writes) return decided;
  for (const crdt::RowKey& key : written_) {
    const crdt::Version& version = rows_.at(StorageKey(key)).versions.front();
    decided.decision.writes.push_back(
        {decided.keys.size(), version.value, version.expires_ms, version.stamp});
    decided.keys.push_back(key);
  }
  return decided;
}

}  // namespace meridian::node
