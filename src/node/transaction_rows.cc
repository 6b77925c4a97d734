#include "node/transaction_rows.h"

#include "api/command.h"

namespace meridian::node {
namespace {

constexpr std::size_t kTransactionRowsMax = 20'000;

constexpr std::size_t kTransactionWorkMax = 500'000;  // the node does nothing else meanwhile
constexpr std::size_t kLookupsPerRowVisited = 8;

constexpr std::uint32_t kFirstElements = 8;
constexpr std::size_t kRowsAtOnceMax = 1024;

std::size_t ValueBytesIn(const crdt::Row& row) {
  std::size_t bytes = 0;
  for (const crdt::Version& one : row.versions) bytes += one.value ? one.value->size() : 0;
  return bytes;
}

}  // namespace

bool TransactionRows::IsOverworked() const {
  return work_ + lookups_ / kLookupsPerRowVisited > kTransactionWorkMax;
}

void TransactionRows::CountRead(const Bytes& storage_key, const crdt::Row& row) {
  bytes_read_ += storage_key.size() + ValueBytesIn(row);
  is_full_ = ++rows_read_ > kTransactionRowsMax || bytes_read_ > api::Transact::kBytesMax;
}

// Most keys have few rows, and a command looks for each type. So one read takes the first elements
// of all types, and it usually finds that there are no more.
bool TransactionRows::Load(const crdt::RowKey& key, const Bytes& from, const Bytes& to) {
  if (copy_ == nullptr || is_full_) return false;
  const ByteView element = crdt::ElementOf(from);
  const bool is_one_row = element == key.element && to == from + '\0';
  std::map<Bytes, crdt::Row> read;
  if (!element.empty() && opened_.insert(key.key).second) {
    const Bytes start = from.substr(0, from.size() - element.size());
    told_.Cover(start + '\0', copy_->Read({start + '\0', start + '\xff', kFirstElements}, read));
  } else if (is_one_row || element.empty()) {
    crdt::Row row = copy_->Find(key.With(Bytes(element)));
    if (row != crdt::Row{}) read.emplace(from, std::move(row));
    told_.Cover(from, from + '\0');
  } else {
    const auto rows_max = std::clamp<std::size_t>(rows_.size(), kFirstElements, kRowsAtOnceMax);
    told_.Cover(from, copy_->Read({from, to, static_cast<std::uint32_t>(rows_max)}, read));
  }
  for (auto& [storage_key, row] : read) {
    const auto [at, is_new] = rows_.try_emplace(storage_key, std::move(row));
    if (is_new) CountRead(at->first, at->second);
  }
  return true;
}

void TransactionRows::Scan(const crdt::RowKey& from, const Bytes& to, const Visitor& visit) {
  ++lookups_;
  if (IsOverworked()) return;
  Bytes next = StorageKey(from);
  const Bytes end = next.substr(0, next.size() - from.element.size()) + to;
  do {
    Bytes known = std::min(end, told_.KnownUntil(next));
    for (auto at = rows_.lower_bound(next); at != rows_.end() && at->first < known; ++at) {
      work_ += 1 + ValueBytesIn(at->second) / 1024;
      if (IsOverworked()) return;
      if (!visit(crdt::ElementOf(at->first), at->second)) return;
    }
    if (known >= end) return;
    next = std::move(known);
  } while (Load(from, next, end));
  missed_[next] = std::max(missed_[next], end);
}

void TransactionRows::ScanKnown(const crdt::RowKey& from, const Bytes& to, const Visitor& visit) {
  const Bytes end = StorageKey(from.With(to));
  for (auto at = rows_.lower_bound(StorageKey(from)); at != rows_.end() && at->first < end; ++at) {
    ++work_;
    if (IsOverworked() || !visit(crdt::ElementOf(at->first), at->second)) return;
  }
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
  crdt::Row before = Find(key);
  const std::size_t bytes_before = ValueBytesIn(before);
  crdt::Row& row = rows_[StorageKey(key)];
  const bool keeps_values = version.is_header && key.element.empty();
  std::erase_if(row.versions, [&](const auto& one) { return !keeps_values || one.is_header; });
  row.versions.insert(row.versions.begin(), std::move(version));
  written_bytes_ += ValueBytesIn(row);
  if (written_.try_emplace(key, std::move(before)).second) {
    written_bytes_ += key.key.size() + key.element.size();
  } else if (!HasMissed()) {
    written_bytes_ -= bytes_before;
  }
}

std::optional<crdt::Version> TransactionRows::OwnVersionOf(const crdt::RowKey& key) const {
  if (!written_.contains(key)) return std::nullopt;
  return rows_.at(StorageKey(key)).versions.front();
}

std::vector<Bytes> TransactionRows::WrittenIn(const crdt::RowKey& from, const Bytes& to) const {
  std::vector<Bytes> elements;
  const crdt::RowKey end = from.With(to);
  for (auto at = written_.lower_bound(from); at != written_.end() && at->first < end; ++at) {
    elements.push_back(at->first.element);
  }
  return elements;
}

bool TransactionRows::IsTooLarge() const {
  if (IsOverworked()) return true;
  if (std::max(written_.size(), missed_.size()) > kTransactionRowsMax) return true;
  return written_bytes_ > api::Transact::kBytesMax || (HasMissed() && is_full_);
}

local::RangeDecision TransactionRows::Decision(bool writes) const {
  local::RangeDecision decided;
  if (IsTooLarge() || HasMissed() || !writes) return decided;
  for (const auto& [key, before] : written_) {
    const crdt::Version& version = rows_.at(StorageKey(key)).versions.front();
    decided.decision.writes.push_back({decided.keys.size(), version.value, version.expires_ms,
                                       version.stamp, version.lineage, version.is_header});
    decided.keys.push_back(key);
    decided.before.push_back(before);
  }
  return decided;
}

}  // namespace meridian::node
