#include "local/ordered/batch_run.h"

#include "base/fail_stop.h"
#include "crdt/sole_value.h"
#include "local/ordered/proposals.h"
#include "types/writes.h"

namespace meridian::local {
namespace {

constexpr std::size_t kRowsOfAFullBatch = 2000;
constexpr std::size_t kBytesOfAFullBatch = std::size_t{1} << 20;
constexpr std::size_t kBytesOfARowsFrame = 80;
constexpr std::size_t kRowsAheadOfACommand = 32;
constexpr Duration kTimeOfAFullBatch = std::chrono::milliseconds(20);

// In a std::optional, this lets a decision be made in its place, and not be moved there.
struct MadeDecision {
  MadeDecision(Moment now, const PendingOrder& pending, LocalRows& rows)
      : decided(pending.order.decide(now, rows, pending.has_waited)) {}

  RangeDecision decided;
};

}  // namespace

types::KeyView BatchRun::ViewOf(Moment now, const crdt::RowKey& field) {
  const crdt::Kind kind = crdt::KindOf(field.element);
  types::KeyView view(replica_.ring().topology().FindNamespace(field.space)->policy,
                      EpochMilliseconds(now.wall));
  view.SetHeader(kind, rows_.Find(field.With(crdt::LifeElement(kind))));
  return view;
}

// The rows that are written are read again when the batch is applied, after its vote.
void BatchRun::RehearseWrites(Moment now, const BatchOrder& order, const RangeDecision& decided) {
  for (const BatchWrite& write : decided.decision.writes) {
    const crdt::RowKey& key = decided.keys[write.key];
    replica_.RehearseApply(key);
    if (write.key >= order.judged_rows || !write.value || key.element.empty()) continue;
    rows_.GlanceAt(key, crdt::KindOf(key.element), ViewOf(now, key));
  }
}

// A conditional write of a field belongs to its map as a plain write would.
void BatchRun::JoinEra(Moment now, const crdt::RowKey& field, const crdt::Row& before,
                       BatchWrite& write) {
  const crdt::Kind kind = crdt::KindOf(field.element);
  const types::KeyView view = ViewOf(now, field);
  const types::WriteRules rules(view, kind);
  const types::Extent extent = rows_.GlanceAt(field, kind, view);
  write.stamp = clock_.Next(now.wall, std::max(rules.FloorOf(extent), before.MaxStamp()));
  write.lineage = rules.Inherit(extent, *write.stamp, types::Writer::kPlain);
}

// The dots of a batch are of one actor, so only its first write can change the actor.
bool BatchRun::MayMintOver(const RangeDecision& decided) {
  for (const BatchWrite& write : decided.decision.writes) {
    const crdt::Context& context = decided.before[write.key].context;
    if (!replica_.minter().IsOutrunBy(partition_, context)) continue;
    if (!has_minted_) replica_.minter().RenewIfOutrun(partition_, context);
    return false;
  }
  return true;
}

bool BatchRun::Add(Moment now, PendingOrder& pending) {
  const BatchOrder& order = pending.order;
  std::optional<MadeDecision> made;
  const auto decide = [&] {
    rows_.TakeDamage();
    const RangeDecision& decided = made.emplace(now, pending, rows_).decided;
    spent_ += decided.spent;
    RehearseWrites(now, order, decided);
  };
  if (!pending.gate.Try(replica_.turn(), decide, kRowsAheadOfACommand)) return false;
  RangeDecision& decided = made.value().decided;
  const bool is_damaged = rows_.TakeDamage();
  if (!is_damaged && decided.waits) return false;
  if (is_damaged || !MayMintOver(decided)) {
    pending.BeginOutcome(BatchStatus::kNotReady);
    return true;
  }
  BatchDecision& decision = decided.decision;
  BatchOutcome& outcome =
      pending.BeginOutcome(decision.is_met ? BatchStatus::kDone : BatchStatus::kNotMet);
  bytes_ += api::SizeOf(decision.result);
  outcome.result = std::move(decision.result);
  outcome.only_reads = decision.only_reads;
  outcome.effects = std::move(decision.effects);
  Mint(now, order, decided, outcome);
  return true;
}

void BatchRun::Mint(Moment now, const BatchOrder& order, RangeDecision& decided,
                    BatchOutcome& outcome) {
  const bool tells_rows = order.judged_rows != 0;
  if (tells_rows) {
    for (const crdt::Row& row : decided.before) outcome.after.push_back(TokenOfRow(row));
  }
  for (BatchWrite& write : decided.decision.writes) {
    const std::size_t place = write.key;
    const crdt::RowKey& key = decided.keys[place];
    const crdt::Row& before = decided.before[place];
    if (place < order.judged_rows && write.value && !key.element.empty())
      JoinEra(now, key, before, write);
    MintedRow minted = MintRow(now, replica_, clock_, partition_, key, before, std::move(write));
    has_minted_ = true;
    outcome.dots.push_back(minted.dot);
    const crdt::Row& row = rows_.Write(key, before, std::move(minted.row));
    bytes_ += key.key.size() + key.element.size() + kBytesOfARowsFrame;
    for (const crdt::Version& version : row.versions)
      bytes_ += version.value ? version.value->size() : 0;
    if (tells_rows) outcome.after[place] = TokenOfRow(row);
  }
  if (tells_rows) {
    outcome.keys = std::move(decided.keys);
    outcome.before = std::move(decided.before);
  }
}

bool BatchRun::IsFull() const {
  return rows_.rows_touched() >= kRowsOfAFullBatch || bytes_ >= kBytesOfAFullBatch ||
         spent_ >= kTimeOfAFullBatch;
}

}  // namespace meridian::local
