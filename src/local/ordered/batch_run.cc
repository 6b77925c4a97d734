#include "local/ordered/batch_run.h"

#include "base/fail_stop.h"
#include "crdt/sole_value.h"
#include "local/ordered/proposals.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsOfAFullBatch = 2000;
constexpr std::size_t kBytesOfAFullBatch = std::size_t{1} << 20;
constexpr Duration kTimeOfAFullBatch = std::chrono::milliseconds(20);
// A read that asks for few rows does not decode many large ones.
constexpr std::size_t kBytesPerRowAsked = 2048;

}  // namespace

crdt::Row BatchRun::Find(const crdt::RowKey& key) {
  ++rows_;
  const Token token = key.token();
  const Bytes storage_key = crdt::StorageKey(key, token);
  if (const auto written = written_.find(storage_key); written != written_.end()) {
    return written->second.row;
  }
  crdt::Row scratch;
  const crdt::Row* const row = replica_.Look(storage_key, token, scratch);
  has_met_damage_ = has_met_damage_ || row == nullptr;
  return row == nullptr ? crdt::Row{} : *row;
}

Bytes BatchRun::Read(const OrderRange& range, std::map<Bytes, crdt::Row>& rows) {
  Bytes until = range.to;
  std::size_t count = 0;
  std::size_t bytes = 0;
  OrStop(turn_.Scan(Column::kData, range.from, range.to, [&](const Entry& entry) {
    if (count >= range.rows_max || bytes >= range.rows_max * kBytesPerRowAsked) {
      until = entry.key;
      return false;
    }
    ++count;
    bytes += entry.value.size();
    Bytes key(entry.key);
    if (written_.contains(key)) return true;
    std::optional<crdt::Row> row = replica_.Decoded(entry.key, entry.value);
    has_met_damage_ = has_met_damage_ || !row;
    if (row) rows.try_emplace(std::move(key), *std::move(row));
    return true;
  }));
  for (auto at = written_.lower_bound(range.from); at != written_.end() && at->first < until;
       ++at) {
    if (count++ >= 2 * std::size_t{range.rows_max}) {
      until = at->first;
      break;
    }
    rows.try_emplace(at->first, at->second.row);
  }
  rows_ += 1 + count;
  return until;
}

RangeDecision BatchRun::Decide(Moment now, const BatchOrder& order) {
  if (order.decide_locally) return order.decide_locally(now, *this);
  RangeDecision decided;
  decided.keys = order.keys;
  for (const crdt::RowKey& key : order.keys) decided.before.push_back(Find(key));
  decided.decision = order.decide(decided.before);
  return decided;
}

// A dot that is replaced within the batch reaches the replicas as a listed one.
const crdt::Row& BatchRun::Write(const crdt::RowKey& key, crdt::Row row) {
  crdt::RowUpdate& update = written_[crdt::StorageKey(key)];
  for (const crdt::Version& version : update.row.versions) {
    if (!row.Has(version.dot)) update.listed.push_back(version.dot);
  }
  update.key = key;
  update.row = std::move(row);
  ++rows_;
  bytes_ += update.ApproximateBytes();
  return update.row;
}

BatchOutcome BatchRun::Add(Moment now, const BatchOrder& order) {
  has_met_damage_ = false;
  RangeDecision decided = Decide(now, order);
  spent_ += decided.spent;
  if (has_met_damage_) return BareOutcome(order, BatchStatus::kNotReady);
  BatchDecision& decision = decided.decision;
  BatchOutcome outcome =
      BareOutcome(order, decision.is_met ? BatchStatus::kDone : BatchStatus::kNotMet);
  bytes_ += decision.result.size();
  outcome.result = std::move(decision.result);
  const bool tells_rows = !order.decide_locally;
  const Format format = replica_.ring().format();
  if (tells_rows) {
    for (const crdt::Row& row : decided.before) outcome.after.push_back(TokenOfRow(row, format));
  }
  for (BatchWrite& write : decision.writes) {
    const std::size_t place = write.key;
    const crdt::RowKey& key = decided.keys[place];
    MintedRow minted = MintRow(now, replica_, clock_, key, decided.before[place], std::move(write));
    outcome.dots.push_back(minted.dot);
    const crdt::Row& row = Write(key, std::move(minted.row));
    if (tells_rows) outcome.after[place] = TokenOfRow(row, format);
  }
  if (tells_rows) {
    outcome.keys = std::move(decided.keys);
    outcome.before = std::move(decided.before);
  }
  return outcome;
}

bool BatchRun::IsFull() const {
  return rows_ >= kRowsOfAFullBatch || bytes_ >= kBytesOfAFullBatch || spent_ >= kTimeOfAFullBatch;
}

std::vector<crdt::RowUpdate> BatchRun::TakeRows() {
  std::vector<crdt::RowUpdate> rows;
  rows.reserve(written_.size());
  for (auto& [key, update] : written_) rows.push_back(std::move(update));
  written_.clear();
  return rows;
}

}  // namespace meridian::local
