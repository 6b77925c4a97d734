#include "node/transactions/transaction_rows.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/joined.h"

namespace meridian::node {
namespace {

constexpr std::size_t kFirstElements = 8;
constexpr std::size_t kRowsAtOnceMax = 1024;
constexpr std::size_t kStorageKeyOverhead = 14;
// A run that has read its bytes may still read so few at once, as in the headers of a large value.
constexpr std::size_t kBytesOfHeaders = 1024;

// Only the largest value counts, or concurrent writes could put a key beyond all limits.
std::size_t ValueBytesIn(const crdt::Row& row) {
  std::size_t bytes = 0;
  for (const crdt::Version& one : row.versions)
    bytes = std::max(bytes, one.value ? one.value->size() : 0);
  return bytes;
}

}  // namespace

TransactionRows::TransactionRows(TransactionRun& run, ByteView name)
    : run_(run),
      key_{run.space.placement, run.space.id, Bytes(name), {}},
      token_(run.TokenOf(name)),
      value_key_(run.AllowsReading(name, token_) ? crdt::StorageKey(key_, token_) : Bytes()),
      knows_value_(value_key_.empty()),
      known_first_(value_key_.empty() ? crdt::kEndOfElements : ByteView()) {}

Bytes TransactionRows::StorageKeyOf(ByteView element) const {
  return Joined(value_key_, element);
}

ByteView TransactionRows::KnownUntil(ByteView from) const {
  if (from.empty() && !knows_value_) return from;
  if (knows_elements_) return std::max(from, crdt::kEndOfElements);
  from = std::max({from, crdt::kFirstElement, ByteView(known_first_)});
  const auto after = known_.upper_bound(from);
  return after == known_.begin() ? from : std::max(from, ByteView(std::prev(after)->second));
}

void TransactionRows::Cover(Bytes from, Bytes to) {
  auto at = known_.upper_bound(from);
  if (at != known_.begin() && std::prev(at)->second >= from) from = (--at)->first;
  for (; at != known_.end() && at->first <= to; at = known_.erase(at))
    to = std::max(to, at->second);
  known_.emplace(std::move(from), std::move(to));
}

void TransactionRows::CountRead(ByteView element, const crdt::Row& row) {
  ++run_.usage.rows_read;
  run_.usage.bytes_read +=
      kStorageKeyOverhead + key_.key.size() + element.size() + ValueBytesIn(row);
}

bool TransactionRows::CountVisit(const crdt::Row& row) {
  run_.usage.work += 1 + ValueBytesIn(row) / 1024;
  return !run_.usage.IsOverworked();
}

bool TransactionRows::ShareValue() {
  if (run_.may_write) return false;
  shared_value_ = run_.copy.Share(value_key_);
  if (!shared_value_) return false;
  if (shared_value_->context.empty() && shared_value_->versions.empty()) return true;
  value_ = shared_value_.get();
  CountRead({}, *value_);
  return true;
}

void TransactionRows::CopySharedValue() {
  if (value_ != nullptr) value_ = &rows_.try_emplace(Bytes(), *value_).first->second;
}

void TransactionRows::LoadRow(ByteView element) {
  const crdt::Row& row =
      element.empty() ? run_.copy.Look(value_key_) : run_.copy.Look(StorageKeyOf(element));
  if (row.context.empty() && row.versions.empty()) return;
  const auto [at, is_new] = rows_.try_emplace(Bytes(element), row);
  if (is_new) CountRead(element, at->second);
}

// Returns where the rest of the range begins.
Bytes TransactionRows::LoadRange(ByteView from, ByteView to, std::size_t rows_max) {
  local::OrderRange range{StorageKeyOf(from), StorageKeyOf(to),
                          static_cast<std::uint32_t>(rows_max)};
  const std::size_t prefix = value_key_.size();
  std::map<Bytes, crdt::Row> read;
  Bytes until = run_.copy.Read(std::move(range), read);
  while (!read.empty()) {
    auto node = read.extract(read.begin());
    node.key().erase(0, prefix);
    const auto added = rows_.insert(std::move(node));
    if (added.inserted) CountRead(added.position->first, added.position->second);
  }
  until.erase(0, prefix);
  return until;
}

// Most keys have few rows, and a command looks for each type. So one read takes the first elements
// of all types, and it usually finds that there are no more.
bool TransactionRows::Load(ByteView from, ByteView to) {
  if (!run_.usage.MayRead()) {
    run_.usage.has_missed = true;
    return false;
  }
  const std::size_t bytes_before = run_.usage.bytes_read;
  const bool is_beyond = run_.usage.HasReadItsBytes();
  if (from.empty()) {
    if (!ShareValue()) LoadRow(from);
    knows_value_ = true;
  } else if (known_first_.empty()) {
    known_first_ = LoadRange(crdt::kFirstElement, crdt::kEndOfElements, kFirstElements);
    knows_elements_ = known_first_ == crdt::kEndOfElements;
  } else if (to.size() == from.size() + 1 && to.back() == '\0' && to.starts_with(from)) {
    LoadRow(from);
    Cover(Bytes(from), Bytes(to));
  } else {
    const std::size_t rows_max = std::clamp(rows_.size(), kFirstElements, kRowsAtOnceMax);
    Cover(Bytes(from), LoadRange(from, to, rows_max));
  }
  run_.usage.has_missed = is_beyond && run_.usage.bytes_read > bytes_before + kBytesOfHeaders;
  return !run_.usage.has_missed;
}

void TransactionRows::Scan(ByteView from, ByteView to, RowVisit visit) {
  ++run_.usage.lookups;
  if (run_.usage.IsOverworked()) return;
  const auto visit_before = [&](ByteView end) {
    if (from.empty()) CopySharedValue();
    for (auto at = rows_.lower_bound(from); at != rows_.end() && at->first < end; ++at) {
      if (!CountVisit(at->second) || !visit(at->first, at->second)) return false;
    }
    return true;
  };
  Bytes next;
  for (ByteView until = KnownUntil(from); until < to; until = KnownUntil(from)) {
    // A visitor may read more, which changes what is known.
    Bytes known(until);
    if (!visit_before(known)) return;
    next = std::move(known);
    from = next;
    if (!Load(from, to)) return;
  }
  visit_before(to);
}

void TransactionRows::ScanLive(const types::ElementRange& range, const types::RowVisitor& visit) {
  const auto scan = [&](const types::ElementRange& part, const types::RowVisitor& visit_part) {
    Scan(part.from, part.to, visit_part);
  };
  const auto next_live = [&](ByteView from) {
    std::optional<Bytes> next = run_.copy.NextLive(key_, from);
    const auto own = before_.lower_bound(from);
    if (next && own != before_.end() && own->first < *next) next = own->first;
    return run_.usage.IsTooLarge() ? std::nullopt : next;
  };
  local::ScanLive(range, scan, next_live, visit);
}

void TransactionRows::ScanKnown(ByteView from, ByteView to, RowVisit visit) {
  if (from.empty()) CopySharedValue();
  for (auto at = rows_.lower_bound(from); at != rows_.end() && at->first < to; ++at) {
    ++run_.usage.work;
    if (run_.usage.IsOverworked() || !visit(at->first, at->second)) return;
  }
}

bool TransactionRows::HasAny(ByteView from, ByteView to) {
  bool has = false;
  Scan(from, to, [&](ByteView, const crdt::Row&) {
    has = true;
    return false;
  });
  return has;
}

const crdt::Row& TransactionRows::Find(ByteView element) {
  static const crdt::Row kNoRow;
  ++run_.usage.lookups;
  const auto known = [&]() -> const crdt::Row* {
    if (element.empty() && value_ != nullptr) return value_;
    const auto at = rows_.find(element);
    return at == rows_.end() ? nullptr : &at->second;
  };
  const crdt::Row* row = known();
  for (; row == nullptr; row = known()) {
    if (KnownUntil(element) > element || run_.usage.IsOverworked()) return kNoRow;
    if (!Load(element, Bytes(element) + '\0')) return kNoRow;
  }
  return CountVisit(*row) ? *row : kNoRow;
}

const types::KeyView& TransactionRows::ViewOf(crdt::Kind kind) {
  if (!view_) view_ = std::make_unique<types::KeyView>(run_.space.policy, run_.now_ms());
  if (!std::exchange(knows_header_[static_cast<std::size_t>(kind)], true)) {
    view_->SetHeader(kind, Find(crdt::LifeElement(kind)));
  }
  return *view_;
}

void TransactionRows::Write(ByteView element, crdt::Version version) {
  Find(element);
  CopySharedValue();
  TransactionUsage& usage = run_.usage;
  auto at = rows_.find(element);
  if (at == rows_.end()) at = rows_.try_emplace(Bytes(element)).first;
  crdt::Row& row = at->second;
  const bool keeps_values = version.is_header && !crdt::KindOfLife(element);
  const auto [before, is_first] = before_.try_emplace(at->first);
  if (is_first) {
    before->second.versions = keeps_values ? row.versions : std::exchange(row.versions, {});
    ++usage.rows_written;
    usage.bytes_written += key_.key.size() + element.size();
  } else {
    MERIDIAN_CHECK(ValueBytesIn(row) <= usage.bytes_written);
    usage.bytes_written -= ValueBytesIn(row);
  }
  std::erase_if(row.versions, [&](const auto& one) { return !keeps_values || one.is_header; });
  row.versions.insert(row.versions.begin(), std::move(version));
  usage.bytes_written += ValueBytesIn(row);
  if (const std::optional<crdt::Kind> kind = crdt::KindOfLife(element)) {
    knows_header_[static_cast<std::size_t>(*kind)] = false;
  }
}

const crdt::Version* TransactionRows::OwnVersionOf(ByteView element) const {
  return before_.contains(element) ? &rows_.find(element)->second.versions.front() : nullptr;
}

std::vector<Bytes> TransactionRows::WrittenOf(crdt::Kind kind) const {
  std::vector<Bytes> elements;
  const auto end = before_.lower_bound(crdt::EndOf(kind));
  for (auto at = before_.lower_bound(crdt::FirstOf(kind)); at != end; ++at) {
    elements.emplace_back(at->first);
  }
  return elements;
}

void TransactionRows::MoveWritesTo(local::RangeDecision& decided) {
  for (auto& [element, before] : before_) {
    crdt::Row& row = rows_.find(element)->second;
    MERIDIAN_CHECK(!row.versions.empty());  // The first is the one that this run has written.
    before.context = std::move(row.context);
    // The run may have deleted a field, or evicted a value, before it gave it a timer.
    const bool replaces_values = (!element.empty() || run_.is_eviction) &&
                                 std::ranges::none_of(row.versions, &crdt::Version::HasClientValue);
    crdt::Version& version = row.versions.front();
    decided.decision.writes.push_back({decided.keys.size(), std::move(version.value),
                                       version.expires_ms, version.stamp, version.lineage,
                                       version.is_header, replaces_values});
    decided.keys.push_back(key_.With(Bytes(element)));
    decided.before.push_back(std::move(before));
  }
}

}  // namespace meridian::node
