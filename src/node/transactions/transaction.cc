#include "node/transactions/transaction.h"

#include <algorithm>
#include <map>
#include <utility>

#include "api/request_rules.h"
#include "base/cluster_slot.h"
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
  explicit TransactionSlot(TransactionRun run) : run_(std::move(run)) {}

  TransactionKey& Open(ByteView name) override {
    const auto at = keys_.find(name);
    if (at == keys_.end()) {
      CheckRoute(name);
      return keys_.try_emplace(Bytes(name), run_, name).first->second;
    }
    at->second.Reopen();
    return at->second;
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
  void BeginEviction() { run_.is_eviction = true; }
  api::ClientAnswer Interpret(const api::Interpreter& interpreter, const api::Transact& step,
                              Moment now) {
    step_ = &step;
    return interpreter(step, now, *this);
  }

  // A program that is refused as a whole has the refusal for its result.
  local::RangeDecision Decide(api::ClientAnswer result) {
    local::RangeDecision decided;
    decided.spent = spent_;
    decided.waits = run_.waits;
    if (run_.waits) return decided;
    local::BatchDecision& decision = decided.decision;
    if (misrouted_) {
      decision.is_met = false;
      decision.only_reads = !step_->writes;
      decision.result = *std::move(misrouted_);
      return decided;
    }
    decision.is_met =
        !run_.usage.IsTooLarge() && api::SizeOf(result) <= limits().reply_bytes() && !run_.no_room;
    decision.only_reads = !run_.may_write;
    decision.result =
        decision.is_met ? std::move(result) : run_.no_room.value_or(TooLargeForOneStep(limits()));
    if (!decision.is_met || !run_.may_write) return decided;
    for (auto& [name, key] : keys_) key.MoveWritesTo(decided);
    return decided;
  }

 private:
  void CheckRoute(ByteView key) {
    if (step_ == nullptr || misrouted_) return;
    misrouted_ = ObjectionToRoute(run_.ring, run_.space.id, key, step_->options, step_->writes);
    if (misrouted_) run_.Refuse(*misrouted_);
  }

  const api::Transact* step_ = nullptr;  // This is null for the node's own deletes.
  std::optional<api::ClientAnswer> misrouted_;
  TransactionRun run_;
  std::map<Bytes, TransactionKey, std::less<>> keys_;
  types::CombinedSets combined_;
  Duration spent_{};
};

template <class Program>
local::BatchOrder OrderOfProgram(const crdt::RowKey& key, const topology::Ring& ring,
                                 local::Minter& minter, local::Shortage shortage, bool writes,
                                 std::uint64_t budget_bytes, Program program) {
  local::BatchOrder order;
  order.keys.push_back(key.With(crdt::CounterElement()));  // no row has this name
  order.may_write = writes;
  order.decide_locally = [&ring, &minter, space = key.space, number = SlotOf(key.key), shortage,
                          writes, budget_bytes, program = std::move(program)](
                             Moment now, local::LocalRows& copy, bool has_waited) {
    TransactionSlot slot({copy,
                          ring,
                          minter,
                          *ring.topology().FindNamespace(space),
                          number,
                          now.wall,
                          shortage,
                          writes,
                          has_waited,
                          {api::LimitsIn(ring, budget_bytes)}});
    return slot.Decide(program(now, slot));
  };
  return order;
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

std::function<local::RangeDecision(Moment, local::LocalRows&)> DecisionWithIncrements(
    ConditionalWrite write, std::vector<crdt::RowKey> keys, const topology::Ring& ring,
    local::Minter& minter) {
  return [write = std::move(write), keys = std::move(keys), &ring, &minter](
             Moment now, local::LocalRows& copy) {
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

local::BatchOrder OrderOf(api::Transact transact, const crdt::RowKey& key,
                          const topology::Ring& ring, const RingNodeOptions& options,
                          local::Minter& minter, local::Shortage shortage) {
  const bool writes = transact.writes;
  return OrderOfProgram(
      key, ring, minter, shortage, writes, options.memory_bytes,
      [&options, transact = std::move(transact)](Moment now, TransactionSlot& slot) {
        return slot.Interpret(options.interpreter, transact, now);
      });
}

local::BatchOrder OrderOfDelete(const crdt::RowKey& key, const topology::Ring& ring,
                                local::Minter& minter,
                                std::function<bool(types::OpenKey&)> is_due) {
  return OrderOfProgram(
      key, ring, minter, {}, true, UINT64_MAX,
      [name = key.key, is_due = std::move(is_due)](Moment, TransactionSlot& slot) {
        slot.BeginEviction();
        TransactionKey& open = slot.Open(name);
        const bool deletes = is_due(open);
        if (deletes) open.Erase();
        if (!deletes || slot.TakeRefusal()) slot.Abort();
        return api::ClientAnswer{};
      });
}

local::RangeDecision ReadWithoutOrder(Moment now, const api::Transact& transact,
                                      const crdt::RowKey& key, const OwnCopy& copy,
                                      bool has_waited) {
  const topology::Ring& ring = copy.replica.ring();
  TransactionSlot slot({.copy = copy.rows,
                        .ring = ring,
                        .minter = copy.replica.minter(),
                        .space = *ring.topology().FindNamespace(key.space),
                        .slot = SlotOf(key.key),
                        .now = now.wall,
                        .has_waited = has_waited,
                        .usage = {api::LimitsIn(ring, copy.options.memory_bytes)}});
  return slot.Decide(slot.Interpret(copy.options.interpreter, transact, now));
}

api::ClientAnswer AnswerOfTransaction(local::BatchOutcome& outcome) {
  const bool has_run =
      outcome.status == local::BatchStatus::kDone || outcome.status == local::BatchStatus::kNotMet;
  return has_run ? std::move(outcome.result) : FailureOf(outcome);
}

}  // namespace meridian::node
