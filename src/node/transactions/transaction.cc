#include "node/transactions/transaction.h"

#include <algorithm>
#include <map>
#include <utility>

#include "api/request_rules.h"
#include "base/cluster_slot.h"
#include "local/replica/slot_changes.h"
#include "node/requests/key_routes.h"
#include "node/transactions/transaction_key.h"

namespace meridian::node {
namespace {

// So many entries of an index in memory take about as long as one stored row.
constexpr std::size_t kEntriesOfARowRead = 32;

api::ClientAnswer TooLargeForOneStep(const CommandLimits& limits) {
  return Refused(
      api::Status::kTooLarge,
      OverLimit("an atomic transaction reads and writes at most 20,000 members or fields and " +
                MebibytesText(limits.word_bytes()) +
                ", in 500,000 accesses; nothing was written: do it in parts"));
}

class TransactionSlot final : public types::OrderedSlot {
 public:
  explicit TransactionSlot(TransactionRun& run) : run_(run) {}

  TransactionKey& Open(ByteView name) override {
    if (TransactionKey* const known = FindOpen(name)) {
      known->Reopen();
      return *known;
    }
    CheckRoute(name);
    if (!first_) return first_.emplace(run_, name);
    return others_.try_emplace(Bytes(name), run_, name).first->second;
  }
  std::uint64_t now_ms() const override { return run_.now_ms(); }
  Random Dice() override { return run_.Dice(); }
  bool IsSpoiled() const override { return run_.IsSpoiled(); }

  bool Afford(std::size_t rows) override {
    run_.usage.work += rows;
    run_.copy.CountRows(rows / kEntriesOfARowRead);
    return !run_.usage.IsTooLarge();
  }

  bool MayReturn(std::size_t bytes) override {
    if (bytes <= limits().reply_bytes()) return true;
    run_.Refuse(Refused(api::Status::kTooLarge,
                        limits().Exceeded("this reads more than " +
                                          MebibytesText(limits().reply_bytes()) + " at once")));
    return false;
  }

  types::CombinedSets& ResumeCombining() override { return combined_ = {}; }

  const CommandLimits& limits() const override { return run_.usage.limits; }
  bool Contains(ByteView name) const override { return SlotOf(name) == run_.slot; }
  std::uint64_t DigestOf(ByteView name) override { return Open(name).Digest(); }
  bool LoadValue(ByteView name) override {
    const Turn::PredictedReads predicted = run_.copy.PredictMisses();
    Open(name).LoadValue();
    return !run_.copy.HasMissed();
  }

  // No client is told of a run that waits or is too large: this only ends its scripts early.
  std::optional<types::SlotRefusal> TakeRefusal() override {
    using Cause = types::SlotRefusal::Cause;
    if (!run_.IsSpoiled()) return std::nullopt;
    api::ClientAnswer answer = std::exchange(run_.refusal, std::nullopt)
                                   .value_or(Refused(api::Status::kUnavailable, "not read yet"));
    return types::SlotRefusal{answer.status == api::Status::kForbidden     ? Cause::kForbidden
                              : answer.status == api::Status::kUnavailable ? Cause::kUnavailable
                                                                           : Cause::kInvalid,
                              std::move(answer.message)};
  }

  void Abort() override { run_.may_write = false; }
  void Spend(Duration time) override { spent_ += time; }
  api::ClientAnswer Interpret(const api::Interpreter& interpreter, const api::Transact& step,
                              Moment now) {
    step_ = &step;
    return interpreter(step, now, *this);
  }

  // Completes a decision that has only the program's result. If the program is refused as a whole,
  // the refusal replaces that.
  void Decide(local::RangeDecision& decided) {
    decided.spent = spent_;
    decided.waits = run_.waits;
    if (run_.waits) return;
    local::BatchDecision& decision = decided.decision;
    if (misrouted_) {
      decision.is_met = false;
      decision.only_reads = !step_->writes;
      decision.result = *std::move(misrouted_);
      return;
    }
    decision.is_met = !run_.usage.IsTooLarge() &&
                      api::SizeOf(decision.result) <= limits().reply_bytes() && !run_.no_room;
    decision.only_reads = !run_.may_write;
    if (!decision.is_met) decision.result = run_.no_room.value_or(TooLargeForOneStep(limits()));
    if (!decision.is_met || !run_.may_write) return;
    if (first_) first_->MoveWritesTo(decided);
    for (auto& [name, key] : others_) key.MoveWritesTo(decided);
  }

 private:
  TransactionKey* FindOpen(ByteView name) {
    if (first_ && first_->name() == name) return &*first_;
    const auto at = others_.find(name);
    return at == others_.end() ? nullptr : &at->second;
  }

  void CheckRoute(ByteView key) {
    if (step_ == nullptr || misrouted_) return;
    auto objection = ObjectionToRoute(run_.ring, run_.space.id, key, step_->options, step_->writes);
    if (objection) run_.Refuse(misrouted_.emplace(*std::move(objection)));
  }

  const api::Transact* step_ = nullptr;  // This is null for the node's own deletes.
  std::optional<api::ClientAnswer> misrouted_;
  TransactionRun& run_;
  std::optional<TransactionKey> first_;  // Most commands open no other key.
  std::map<Bytes, TransactionKey, std::less<>> others_;
  types::CombinedSets combined_;
  Duration spent_{};
};

TransactionRun RunAt(Moment now, local::OrderPlace place, local::LocalRows& rows,
                     std::uint64_t budget_bytes) {
  const topology::Ring& ring = rows.replica().ring();
  return {.copy = rows,
          .ring = ring,
          .minter = rows.replica().minter(),
          .space = *ring.topology().FindNamespace(place.space),
          .slot = local::SlotOfToken(place.token),
          .now = now.wall,
          .usage = {api::LimitsIn(ring, budget_bytes)}};
}

local::RangeDecision DecideWithIncrements(const ConditionalWrite& write,
                                          std::vector<crdt::RowKey> keys, TransactionRun run) {
  local::RangeDecision decided{std::move(keys)};
  for (const crdt::RowKey& key : decided.keys) decided.before.push_back(run.copy.Find(key));
  const crdt::RowKey own = decided.keys.front();
  const crdt::Element name = crdt::ParseElement(own.element).value();
  TransactionKey key(run, own.key);
  const std::optional<types::Item> item = key.Find(name.kind, name.name);
  local::BatchDecision& decision = decided.decision;
  decision = write.Decide(decided.before.front(),
                          decided.before.size() > 1 ? decided.before.back() : crdt::Row{},
                          item && item->IsSum() ? std::optional(item->text()) : std::nullopt);
  if (decision.is_met) key.DeleteIncrements(own.element);
  decided.waits = run.waits;
  if (run.IsSpoiled()) {
    decision = {false, {}, run.refusal.value_or(TooLargeForOneStep(run.usage.limits))};
    return decided;
  }
  const bool writes_value = !decision.writes.empty();
  key.MoveWritesTo(decided);
  if (!writes_value || decision.writes.size() == 1) return decided;
  // A value's stamp is its era, so it must lie above the eras of the counter that it replaces.
  crdt::Stamp latest = decided.before.front().MaxStamp();
  for (const local::BatchWrite& one : decision.writes)
    latest = std::max(latest, one.stamp.value_or(crdt::Stamp{}));
  decision.writes.front().stamp = {latest.packed + 1};
  return decided;
}

}  // namespace

local::BatchOrder::Decide DecisionWithIncrements(ConditionalWrite write,
                                                 std::vector<crdt::RowKey> keys,
                                                 const topology::Ring& ring,
                                                 local::Minter& minter) {
  return [write = std::move(write), keys = std::move(keys), &ring, &minter](
             Moment now, local::LocalRows& copy, bool) {
    return DecideWithIncrements(write, keys,
                                {.copy = copy,
                                 .ring = ring,
                                 .minter = minter,
                                 .space = *ring.topology().FindNamespace(keys.front().space),
                                 .slot = SlotOf(keys.front().key),
                                 .now = now.wall,
                                 .may_write = true,
                                 .has_waited = true,
                                 .usage = {api::LimitsIn(ring, UINT64_MAX)}});
  };
}

local::RangeDecision RunStep(Moment now, const KeyRequest& request, const RingNodeOptions& options,
                             local::LocalRows& rows, bool has_waited) {
  const api::Transact& step = *api::WriteIn<api::Transact>(request.command);
  TransactionRun run = RunAt(now, request.place(), rows, options.memory_bytes);
  run.shortage = request.shortage;
  run.first_key = {request.row.key, request.token};
  run.may_read_first_key = request.judged_in == run.ring.view();
  run.may_write = step.writes;
  run.has_waited = has_waited;
  TransactionSlot slot(run);
  local::RangeDecision decided{.decision{.result = slot.Interpret(options.interpreter, step, now)}};
  slot.Decide(decided);
  return decided;
}

local::BatchOrder OrderOfDelete(const crdt::RowKey& key,
                                std::function<bool(types::OpenKey&)> is_due) {
  local::BatchOrder order{.place = local::OrderPlace::Of(key)};
  order.decide = [place = order.place, name = key.key, is_due = std::move(is_due)](
                     Moment now, local::LocalRows& rows, bool has_waited) {
    TransactionRun run = RunAt(now, place, rows, UINT64_MAX);
    run.may_write = run.is_eviction = true;
    run.has_waited = has_waited;
    TransactionSlot slot(run);
    TransactionKey& open = slot.Open(name);
    const bool deletes = is_due(open);
    if (deletes) open.Erase();
    if (!deletes || slot.TakeRefusal()) slot.Abort();
    local::RangeDecision decided;
    slot.Decide(decided);
    return decided;
  };
  return order;
}

void AnswerTransaction(local::BatchOutcome& outcome) {
  const bool has_run =
      outcome.status == local::BatchStatus::kDone || outcome.status == local::BatchStatus::kNotMet;
  if (!has_run) outcome.result = FailureOf(outcome);
}

}  // namespace meridian::node
