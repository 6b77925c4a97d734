#include "local/ordered/ordering.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::local {
namespace {

constexpr Duration kBetweenLooksAtVotes = std::chrono::milliseconds(500);
// A read waits so long for the notice of a vote, and then its replica takes the partition over.
constexpr Duration kNoticePatience = std::chrono::milliseconds(300);
constexpr Duration kRecoveryPatience = std::chrono::seconds(5);
constexpr std::size_t kPendingOrdersMax = 16384;
// Rounds are counted one by one. A peer's that is beyond this could not be outbid for long.
constexpr std::uint64_t kBallotRoundMax = std::uint64_t{1} << 62;

}  // namespace

Ordering::Ordering(const topology::Ring& ring, Turn& turn, Log& log, Replica& replica,
                   const Liveness& liveness, OrderingOptions options)
    : ring_(ring),
      turn_(turn),
      replica_(replica),
      liveness_(liveness),
      options_(options),
      context_{
          ring, turn, log, replica, liveness, voter_, crdt::HybridClock(options.clock_drift_max)} {}

void Ordering::Load(Moment now) {
  slot_voter_.Load(now);
  voter_.Load(now);
}

void Ordering::Run(Moment now, BatchOrder&& order) {
  const crdt::PartitionKey partition =
      ring_.PartitionOfToken(order.place.placement, order.place.token);
  const Instant deadline = std::min(now.monotonic + order.timeout, order.begin_by);
  const std::uint64_t id = ++last_id_;
  PendingOrder& pending = context_.orders.Add(id, std::move(order), deadline);
  Sequencer& sequencer = SequencerOf(partition);
  if (!sequencer.MayPropose()) return context_.Fail(id, BatchStatus::kNotReady);
  if (context_.orders.size() > kPendingOrdersMax)
    return context_.Fail(id, BatchStatus::kOverloaded);
  if (RefuseForTooFew(ring_, liveness_, partition, sequencer.writers(), pending))
    return context_.End(id);
  ++context_.counters.batches;
  deadlines_.Arm(deadline, id);
  Activate(sequencer).Add(id, deadline);
}

Sequencer& Ordering::SequencerOf(crdt::PartitionKey partition) {
  return sequencers_.FindOrAdd(partition, context_, partition);
}

Sequencer& Ordering::Activate(Sequencer& sequencer) {
  if (!sequencer.is_active()) active_.push_back(&sequencer);
  sequencer.SetActive(true);
  return sequencer;
}

Sequencer* Ordering::FindActive(crdt::PartitionKey partition) {
  Sequencer* const sequencer = sequencers_.Find(partition);
  return sequencer != nullptr && sequencer->is_active() ? sequencer : nullptr;
}

void Ordering::Advance(Moment now) {
  for (; !context_.queued.empty() && !context_.IsTurnFull(); context_.queued.pop_front()) {
    SequencerOf(context_.queued.front()).RunQueued(now);
  }
  for (Sequencer* const sequencer : active_) sequencer->Advance(now);
  context_.spent_in_turn = {};
  for (Sequencer* const sequencer : active_) sequencer->SetActive(!sequencer->IsIdle());
  std::erase_if(active_, [](const Sequencer* sequencer) { return !sequencer->is_active(); });
}

void Ordering::OnCall(Moment, ProcessId from, const OrderCall& call) {
  if (call.kind == OrderCallKind::kVotes) return learner_.OnVotes({from.number}, call);
  if (call.kind == OrderCallKind::kTellVotes) {
    turn_.Send(from, Pack(slot_voter_.PageFrom(call)), turn_.Barrier());
  }
}

void Ordering::OnCall(Moment now, ProcessId from, VoteCall call) {
  using Kind = VoteCall::Kind;
  if (std::max(call.ballot, call.vote.promised).round > kBallotRoundMax) return;
  Sequencer* const own = FindActive(call.partition);
  switch (call.kind) {
    case Kind::kTold: return learner_.OnTold(now, {from.number}, std::move(call));
    case Kind::kTell:
      if (own != nullptr) own->OnVoteTold();
      [[fallthrough]];
    case Kind::kPrepare:
    case Kind::kAccept:
    case Kind::kOffer: return AnswerAsVoter(now, from, std::move(call));
    case Kind::kPromise:
    case Kind::kAccepted:
    case Kind::kRefuse:
    case Kind::kChecked:
    case Kind::kDeclined:
      if (own != nullptr) own->OnVoteAnswer(now, {from.number}, std::move(call));
  }
}

// A sequencer hears at once that its offer has passed, so that its sync overlaps with this one.
void Ordering::AnswerAsVoter(Moment now, ProcessId from, VoteCall call) {
  using Kind = VoteCall::Kind;
  const bool is_offer = call.kind == Kind::kOffer;
  const bool syncs = voter_.NeedsSync(call);
  const std::optional<VoteCall> answer = voter_.Answer(now, std::move(call));
  if (!answer) return;
  if (!syncs || answer->kind == Kind::kDeclined) return turn_.Send(from, Pack(*answer));
  if (is_offer && answer->kind == Kind::kAccepted) {
    turn_.Send(from,
               Pack(VoteCall{Kind::kChecked, answer->partition, answer->ballot, answer->round}));
  }
  turn_.Send(from, Pack(*answer), turn_.Barrier());
}

void Ordering::OnCall(Moment now, ProcessId from, BarrierCall call) {
  if (call.promised.round > kBallotRoundMax) return;
  if (call.kind == BarrierCall::Kind::kConfirm || call.kind == BarrierCall::Kind::kPull) {
    if (const auto answer = voter_.Answer(now, call)) turn_.Send(from, Pack(*answer));
  } else if (Sequencer* const own = FindActive(call.partition)) {
    own->OnBarrierAnswer(now, {from.number}, std::move(call));
  }
}

// To a node that believes that it leads, the rows of another sequencer must count as changes.
void Ordering::OnDecided(const Decided& notice) {
  if (!replica_.log().Holds(notice.partition)) return;
  const Sequencer* const own = sequencers_.Find(notice.partition);
  if (own == nullptr || !own->leads()) {
    replica_.log().SetOrderedActor(notice.partition, notice.minter);
  }
  const Turn::LazyWrites lazy(turn_);
  for (const crdt::EncodedRow row : notice.rows) replica_.Apply(row);
}

std::optional<ReplicaReport> Ordering::ReportOn(Moment now, crdt::PartitionKey partition,
                                                std::uint16_t slot) {
  if (!ring_.IsMine(partition) || !SequencerOf(partition).TakesReports()) return std::nullopt;
  std::optional<ReplicaReport> report = voter_.ReportOn(now, partition, slot);
  // A copy that lacks rows or promises vouches for nothing (rule 9).
  MERIDIAN_CHECK(!report || (!replica_.Lacks(partition) && !slot_voter_.HasLostVotes(partition)));
  return report;
}

bool Ordering::OnReceiptAck(const ReceiptAck& ack) {
  Sequencer* const own = sequencers_.Find(ack.partition);
  if (own == nullptr || !own->leads()) return false;
  own->ForgetReceipt(ack.command);
  return true;
}

bool Ordering::OnReplicateAck(NodeId from, std::uint64_t id) {
  return std::ranges::any_of(
      active_, [&](Sequencer* sequencer) { return sequencer->OnReplicateAck(from, id); });
}

void Ordering::OnDurable(Moment now, BatchId up_to) {
  voter_.OnDurable(up_to);
  for (Sequencer* const sequencer : active_) sequencer->OnDurable(now, up_to);
}

void Ordering::OnPrefetched(Moment, const std::vector<std::uint64_t>& ids) {
  for (Sequencer* const sequencer : active_) sequencer->OnPrefetched(ids);
}

void Ordering::GiveUpParked(const std::function<bool(crdt::PartitionKey)>& has_fitter_replica) {
  for (Sequencer* const sequencer : active_) {
    if (has_fitter_replica(sequencer->partition())) sequencer->GiveUpParked();
  }
}

void Ordering::FollowView(Moment now) {
  learner_.FollowView(now);
  slot_voter_.EraseReleased();
  for (auto& [partition, sequencer] : sequencers_) sequencer.FollowView();
}

bool Ordering::IsHandingOver() const {
  return ring_.stage() == topology::Stage::kTransitional &&
         std::ranges::any_of(active_, [&](const Sequencer* sequencer) {
           return !ring_.IsMine(sequencer->partition());
         });
}

void Ordering::Tick(Moment now) {
  learner_.Tick(now);
  for (const std::uint64_t id : deadlines_.DueBy(now.monotonic)) {
    const PendingOrder* const pending = context_.orders.Find(id);
    if (pending == nullptr) continue;
    now.monotonic < pending->awaited_until ? deadlines_.Arm(pending->awaited_until, id)
                                           : context_.Fail(id, BatchStatus::kTimedOut);
  }
  for (Sequencer* const sequencer : active_) sequencer->Tick(now);
  if (HasVotesToWatch() && now.monotonic >= next_look_) LookAtVotes(now);
  const OpenVotes& open = replica_.open_votes();
  for (const auto partition : open.AwaitedAndCastBefore(now.monotonic - kNoticePatience)) {
    Recover(now, partition);
  }
}

bool Ordering::HasVotesToWatch() const {
  return !voter_.empty();
}

// A vote whose rows do not arrive has lost its sequencer, and may be decided.
void Ordering::LookAtVotes(Moment now) {
  next_look_ = now.monotonic + kBetweenLooksAtVotes;
  if (!replica_.HasStarted() || replica_.IsReadOnly()) return;
  voter_.Collect();
  const Duration patience = OrphanPatience(ring_, options_.orphaned_after);
  for (const crdt::PartitionKey partition : voter_.UnappliedSince(now.monotonic - patience)) {
    Recover(now, partition);
  }
}

// An open vote may have been answered, so even a region that serves no more finishes it.
void Ordering::Recover(Moment now, crdt::PartitionKey partition) {
  if (FindActive(partition) != nullptr || !replica_.HasStarted() || replica_.IsReadOnly()) return;
  // The rows may well have come, and wait for this disk. A takeover would only disturb the peers.
  if (liveness_.HealthOf({ring_.self().number}).is_disk_hung) return;
  if (MayPropose(replica_, partition) || replica_.open_votes().DotsOf(partition) != nullptr) {
    Activate(SequencerOf(partition)).Recover(now.monotonic + kRecoveryPatience);
  }
}

Instant Ordering::NextDeadline() const {
  Instant next = std::min(learner_.NextDeadline(), deadlines_.Next());
  if (HasVotesToWatch()) next = std::min(next, next_look_);
  for (Sequencer* const sequencer : active_) {
    next = std::min(next, sequencer->NextDeadline());
  }
  return next;
}

void Ordering::Describe(Moment now, api::Report& report) const {
  learner_.Describe(now, report);
  const BatchCounters& counted = context_.counters;
  report.Show({"conditional", "writes"}, counted.batches);
  report.Show({"conditional", "not_met"}, counted.not_met);
  report.Show({"conditional", "outbid"}, counted.outbid);
  report.Show({"conditional", "batches"}, context_.batches);
  report.Show({"conditional", "second_runs"}, context_.second_runs);
  report.Counter("conditional_writes_total",
                 "Conditional writes, transactions and Redis commands that were ordered here.",
                 counted.batches);
  report.Counter("conditions_not_met_total", "Ordered requests whose condition failed.",
                 counted.not_met);
  report.Counter("conditional_outbid_total",
                 "Rounds that ended because another node proposed for the same keys.",
                 counted.outbid);
  report.Counter("conditional_timeouts_total", "Ordered requests that found no quorum in time.",
                 counted.timeouts);
  report.Counter("conditional_finished_total",
                 "Votes of an earlier ballot whose rows were written again from here.",
                 counted.finished);
  report.Gauge("conditional_open", "Votes whose outcome is not known here yet.",
               voter_.UnappliedSince(now.monotonic).size());
  report.Counter("sequencer_batches_total", "Batches that this node has run as a sequencer.",
                 context_.batches);
  report.Counter("sequencer_takeovers_total",
                 "Times that this node began to take a partition over.", context_.takeovers);
  report.Counter("sequencer_barriers_total",
                 "Rounds in which this node asked a peer to confirm it before a batch.",
                 context_.barriers);
  report.Counter("sequencer_pulls_total", "Requests for rows that a batch needed from a peer.",
                 context_.pulls);
  report.Counter("sequencer_second_runs_total",
                 "Batches that ran before their barrier, and had to run again after it.",
                 context_.second_runs);
}

}  // namespace meridian::local
