#include "local/ordered/ordering.h"

#include <algorithm>
#include <iterator>

namespace meridian::local {
namespace {

constexpr Duration kBetweenLooksAtVotes = std::chrono::milliseconds(500);
constexpr Duration kRecoveryPatience = std::chrono::seconds(5);
constexpr std::size_t kPendingOrdersMax = 16384;

template <class T>
std::vector<T> Joined(std::vector<T> first, std::vector<T> second) {
  std::ranges::move(second, std::back_inserter(first));
  return first;
}

}  // namespace

Ordering::Ordering(const topology::Ring& ring, Turn& turn, Log& log, Replica& replica,
                   const Liveness& liveness, BatchProposerOptions options)
    : ring_(ring),
      turn_(turn),
      replica_(replica),
      liveness_(liveness),
      options_(options),
      context_{ring, turn, log, replica, voter_, crdt::HybridClock(options.clock_drift_max)} {}

void Ordering::Load(Moment now) {
  slot_voter_.Load(now);
  voter_.Load(now);
}

crdt::PartitionKey Ordering::PartitionOf(const BatchOrder& order) const {
  return ring_.PartitionOfToken(order.keys.front().placement, order.keys.front().token());
}

void Ordering::Run(Moment now, BatchOrder order) {
  if (!IsSequenced()) return proposer_.Run(now, std::move(order));
  const crdt::PartitionKey partition = PartitionOf(order);
  std::optional<BatchOutcome> refusal;
  if (!MayPropose(replica_, partition)) {
    refusal = BareOutcome(order, BatchStatus::kNotReady);
  } else if (context_.orders.size() >= kPendingOrdersMax) {
    refusal = BareOutcome(order, BatchStatus::kOverloaded);
  } else {
    refusal = RefusalForTooFew(ring_, liveness_, partition, order);
  }
  if (refusal) return context_.outcomes.push_back(*std::move(refusal));
  ++context_.counters.batches;
  const Instant deadline = std::min(now.monotonic + order.timeout, order.begin_by);
  Add({std::move(order), deadline});
}

void Ordering::Add(PendingOrder pending) {
  Sequencer& sequencer = Activate(PartitionOf(pending.order));
  deadlines_.Arm(pending.deadline, ++last_id_);
  context_.orders.emplace(last_id_, std::move(pending));
  sequencer.Add(last_id_);
}

Sequencer& Ordering::Activate(crdt::PartitionKey partition) {
  Sequencer& sequencer = sequencers_.try_emplace(partition, context_, partition).first->second;
  active_.emplace(partition, &sequencer);
  return sequencer;
}

void Ordering::Advance(Moment now) {
  for (; !context_.queued.empty() && !context_.IsTurnFull(); context_.queued.pop_front()) {
    sequencers_.at(context_.queued.front()).RunQueued(now);
  }
  for (const auto& [partition, sequencer] : active_) sequencer->Advance(now);
  context_.spent_in_turn = {};
  std::erase_if(active_, [](const auto& active) { return active.second->IsIdle(); });
}

std::vector<BatchOutcome> Ordering::TakeOutcomes() {
  return Joined(std::exchange(context_.outcomes, {}), proposer_.TakeOutcomes());
}

std::vector<PutCoordinator::Minted> Ordering::TakeMinted() {
  return Joined(std::exchange(context_.minted, {}), proposer_.TakeMinted());
}

void Ordering::OnCall(Moment now, ProcessId from, OrderCall call) {
  using Kind = OrderCallKind;
  if (call.kind == Kind::kVotes) return learner_.OnVotes(now, {from.number}, call);
  if (call.kind == Kind::kPromise || call.kind == Kind::kAccepted || call.kind == Kind::kRefuse) {
    return proposer_.OnAnswer(now, {from.number}, std::move(call));
  }
  const std::optional<OrderCall> answer = slot_voter_.Answer(now, call);
  if (answer) turn_.Send(from, Pack(*answer), turn_.Barrier());
}

void Ordering::OnCall(Moment now, ProcessId from, VoteCall call) {
  using Kind = VoteCall::Kind;
  if (!IsSequenced()) return;
  if (call.kind == Kind::kTold) return learner_.OnTold(now, {from.number}, std::move(call));
  if (call.kind == Kind::kPromise || call.kind == Kind::kAccepted || call.kind == Kind::kRefuse) {
    const auto active = active_.find(call.partition);
    if (active != active_.end()) active->second->OnVoteAnswer(now, {from.number}, std::move(call));
    return;
  }
  const bool syncs = voter_.NeedsSync(call);
  const std::optional<VoteCall> answer = voter_.Answer(now, std::move(call));
  if (answer) turn_.Send(from, Pack(*answer), syncs ? turn_.Barrier() : BatchId{});
}

void Ordering::OnCall(Moment now, ProcessId from, BarrierCall call) {
  if (call.kind == BarrierCall::Kind::kConfirm || call.kind == BarrierCall::Kind::kPull) {
    if (const auto answer = voter_.Answer(call)) turn_.Send(from, Pack(*answer));
  } else if (const auto active = active_.find(call.partition); active != active_.end()) {
    active->second->OnBarrierAnswer(now, {from.number}, std::move(call));
  }
}

bool Ordering::OnReplicateAck(Moment now, NodeId from, std::uint64_t id) {
  return proposer_.OnReplicateAck(now, from, id) ||
         std::ranges::any_of(
             active_, [&](const auto& active) { return active.second->OnReplicateAck(from, id); });
}

void Ordering::OnDurable(Moment now, BatchId up_to) {
  proposer_.OnDurable(now, up_to);
  for (const auto& [partition, sequencer] : active_) sequencer->OnDurable(now, up_to);
}

void Ordering::OnPrefetched(Moment, const std::vector<std::uint64_t>& ids) {
  for (const auto& [partition, sequencer] : active_) sequencer->OnPrefetched(ids);
}

void Ordering::FollowView(Moment now) {
  learner_.FollowView(now);
  slot_voter_.EraseReleased();
  if (!IsSequenced()) return proposer_.FollowView(now);
  for (PendingOrder& pending : proposer_.HandOver()) Add(std::move(pending));
  for (auto& [partition, sequencer] : sequencers_) sequencer.FollowView();
}

void Ordering::Tick(Moment now) {
  learner_.Tick(now);
  proposer_.Tick(now);
  for (const std::uint64_t id : deadlines_.DueBy(now.monotonic)) {
    context_.Fail(id, BatchStatus::kTimedOut);
  }
  for (const auto& [partition, sequencer] : active_) sequencer->Tick(now);
  if (IsSequenced() && !voter_.empty() && now.monotonic >= next_look_) LookAtVotes(now);
}

// A vote whose rows do not arrive has lost its sequencer, and may be decided.
void Ordering::LookAtVotes(Moment now) {
  next_look_ = now.monotonic + kBetweenLooksAtVotes;
  if (!replica_.HasStarted() || replica_.IsReadOnly()) return;
  voter_.Collect();
  const Duration patience = OrphanPatience(ring_, options_.orphaned_after);
  for (const crdt::PartitionKey partition : voter_.UnappliedSince(now.monotonic - patience)) {
    if (active_.contains(partition) || !MayPropose(replica_, partition)) continue;
    Activate(partition).Recover(now.monotonic + kRecoveryPatience);
  }
}

Instant Ordering::NextDeadline() const {
  Instant next = std::min({learner_.NextDeadline(), proposer_.NextDeadline(), deadlines_.Next()});
  if (IsSequenced() && !voter_.empty()) next = std::min(next, next_look_);
  for (const auto& [partition, sequencer] : active_) {
    next = std::min(next, sequencer->NextDeadline());
  }
  return next;
}

void Ordering::Describe(Moment now, api::Report& report) const {
  learner_.Describe(now, report);
  const auto total = [&](std::uint64_t BatchCounters::*count) {
    return context_.counters.*count + proposer_.counters().*count;
  };
  report.Show({"conditional", "writes"}, total(&BatchCounters::batches));
  report.Show({"conditional", "not_met"}, total(&BatchCounters::not_met));
  report.Show({"conditional", "outbid"}, total(&BatchCounters::outbid));
  report.Show({"conditional", "batches"}, context_.batches);
  report.Counter("conditional_writes_total",
                 "Conditional writes, transactions and Redis commands that were ordered here.",
                 total(&BatchCounters::batches));
  report.Counter("conditions_not_met_total", "Ordered requests whose condition failed.",
                 total(&BatchCounters::not_met));
  report.Counter("conditional_outbid_total",
                 "Rounds that ended because another node proposed for the same keys.",
                 total(&BatchCounters::outbid));
  report.Counter("conditional_timeouts_total", "Ordered requests that found no quorum in time.",
                 total(&BatchCounters::timeouts));
  report.Counter("conditional_finished_total",
                 "Votes of an earlier ballot whose rows were written again from here.",
                 total(&BatchCounters::finished));
  report.Gauge("conditional_open", "Votes whose outcome is not known here yet.",
               voter_.UnappliedSince(now.monotonic).size());
  report.Counter("sequencer_batches_total", "Batches that this node has run as a sequencer.",
                 context_.batches);
  report.Counter("sequencer_takeovers_total",
                 "Times that this node began to take a partition over.", context_.takeovers);
  report.Counter("sequencer_pulls_total", "Requests for rows that a batch needed from a peer.",
                 context_.pulls);
}

}  // namespace meridian::local
