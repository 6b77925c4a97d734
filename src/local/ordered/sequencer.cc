#include "local/ordered/sequencer.h"

#include <algorithm>
#include <iterator>
#include <ranges>

#include "base/check.h"
#include "local/ordered/batch_run.h"

namespace meridian::local {
namespace {

constexpr Duration kRunPostponedAgain = std::chrono::milliseconds(5);
constexpr std::size_t kReceiptBytesMax = 1024;
constexpr Duration kMintAgain = std::chrono::milliseconds(20);
constexpr Duration kYieldedAtMost = std::chrono::seconds(3);

std::uint64_t LaneOf(const PendingOrder& pending) {
  return pending.order.place.token.value;
}

// Only a transaction's answer can be made from its result alone.
Bytes AnswerToKeep(const BatchOrder& order, const BatchOutcome& outcome) {
  const bool fits = order.judged_rows == 0 && api::SizeOf(outcome.result) <= kReceiptBytesMax;
  return fits ? api::EncodeAnswer(outcome.result) : Bytes();
}

void TakeReceipt(PendingOrder& pending, const Bytes& kept) {
  Result<api::ClientAnswer> answer = api::DecodeAnswer(kept);
  BatchOutcome& outcome =
      pending.BeginOutcome(answer ? BatchStatus::kDone : BatchStatus::kAnswerLost);
  outcome.maybe = !answer;
  if (answer) outcome.result = *std::move(answer);
}

// Names that every replica has seen need not be handed on.
crdt::Context AboveFloor(const crdt::Context& decided, const crdt::SeenVector& floor) {
  crdt::Context above;
  for (const crdt::Dot& last : decided.entries()) {
    const crdt::IntervalSet* const held = floor.SequencesOf(last.actor);
    if (held == nullptr || !held->Covers(crdt::IntervalSet({1, last.sequence}))) above.Add(last);
  }
  return above;
}

// A takeover hands on the name of every vote that has won, until all replicas have its rows.
void CheckHandsOn(const crdt::Context& earlier, const crdt::Context& decided,
                  const crdt::SeenVector& floor) {
  for (const crdt::Dot& name : earlier.entries())
    MERIDIAN_CHECK(decided.Covers(name) || floor.Contains(name));
}

// Without a barrier, an order runs only on the word of a second replica that has promised nothing
// higher, and that holds nothing of the slot which this copy lacks.
void CheckReport(const OrderTerms& terms, OrderBallot ballot, const crdt::SeenVector& seen) {
  MERIDIAN_CHECK(terms.report.has_value());
  MERIDIAN_CHECK(terms.report->promised <= ballot);
  MERIDIAN_CHECK(seen.Covers(terms.report->dots));
}

// A forwarded command that has written, or whose first try may still come, cannot run again.
void CheckReceipt(const OrderTerms& terms, const BatchOutcome& outcome, const Receipts& receipts) {
  if (!terms.attempt || outcome.status == BatchStatus::kNotReady) return;
  const bool may_run_again = outcome.dots.empty() && !terms.attempt->is_retry;
  MERIDIAN_CHECK(may_run_again || receipts.Find(terms.attempt->command) != nullptr);
}

}  // namespace

void SequencerContext::End(std::uint64_t id) {
  const PendingOrder& pending =
      IdTable<PendingOrder>::RecordOf(ended.emplace_back(orders.Extract(id)));
  MERIDIAN_CHECK(pending.has_outcome);
  if (pending.outcome.status == BatchStatus::kNotMet) ++counters.not_met;
  if (pending.outcome.status == BatchStatus::kTimedOut) ++counters.timeouts;
}

void SequencerContext::Fail(std::uint64_t id, BatchStatus status) {
  PendingOrder* const pending = orders.Find(id);
  if (pending == nullptr) return;
  pending->BeginOutcome(status).maybe = pending->is_proposed;
  End(id);
}

bool Sequencer::MayPropose() {
  const Replica& replica = context_.replica;
  if (primary_in_ == context_.ring.view())
    return replica.HasStarted() && !replica.Lacks(partition_);
  if (!local::MayPropose(replica, partition_)) return false;
  primary_in_ = context_.ring.view();
  return true;
}

const Sequencer::Quorums& Sequencer::FollowRing() {
  const topology::Ring& ring = context_.ring;
  if (quorums_.view == ring.view()) return quorums_;
  quorums_ = {ring.view(), Majorities::OfVoters(ring, partition_),
              Majorities::OfWriters(ring, partition_)};
  if (ring.stage() == topology::Stage::kStable) {
    quorums_.is_alone = quorums_.writers.WaitsOnlyFor(self());
    quorums_.is_of_three = quorums_.writers.waiting().size() == 3;
  }
  return quorums_;
}

// A voter that is no primary any more still finds out what became of its last batch.
bool Sequencer::MayLead() const {
  return context_.replica.HasStarted() && !context_.replica.IsReadOnly() &&
         context_.ring.ListOf(partition_) != nullptr && context_.voter.MayVote(partition_);
}

bool Sequencer::MayEnter(Phase next) const {
  const bool has_passed_barrier =
      leads_ && (phase_ == Phase::kConfirming || phase_ == Phase::kValidating ||
                 phase_ == Phase::kReported || phase_ == Phase::kQueued);
  const bool speculates = leads_ && phase_ == Phase::kSpeculating;
  const bool needs_vote = !rows_.empty() || !new_receipts_.empty();
  const bool rests = phase_ == Phase::kIdle && batch_.empty() && !own_answer_in_;
  switch (next) {
    case Phase::kIdle: return batch_.empty() && rows_.empty();
    case Phase::kComparing:
    case Phase::kPausing: return rests && !leads_;
    case Phase::kPreparing: return phase_ == Phase::kComparing && !leads_ && ballot_.round != 0;
    case Phase::kConfirming: return rests && leads_;
    case Phase::kReported: return rests && leads_ && has_caught_up_;
    case Phase::kSpeculating: return rests && leads_ && has_caught_up_ && quorums_.is_of_three;
    case Phase::kOffering: return speculates && !batch_.empty() && needs_vote;
    case Phase::kValidating: return speculates && !batch_.empty() && !needs_vote;
    case Phase::kQueued: return has_passed_barrier && batch_.empty();
    case Phase::kMinting: return (has_passed_barrier || speculates) && batch_.empty();
    case Phase::kReconfirming: return has_passed_barrier && !batch_.empty();
    // Only a takeover votes without orders, and it has the first number of its ballot.
    case Phase::kVoting:
      return batch_.empty()
                 ? phase_ == Phase::kPreparing && number_ == 1
                 : (has_passed_barrier || phase_ == Phase::kOffering) && number_ > 1 && needs_vote;
    case Phase::kWriting:
      return (phase_ == Phase::kVoting || (has_passed_barrier && quorums_.is_alone)) &&
             leads_ != batch_.empty();
  }
  return false;
}

void Sequencer::Enter(Phase next) {
  MERIDIAN_CHECK(MayEnter(next));
  phase_ = next;
}

void Sequencer::StopLeading(Reason reason) {
  leads_ = has_caught_up_ = false;
  reason_ = reason;
}

void Sequencer::LogTakeover() const {
  static constexpr const char* kReasons[] = {
      "it has not led it since it started", "the region has a new view",
      "another node had a higher ballot", "a vote was left open", "its last attempt failed"};
  const topology::Placement* const placement =
      context_.ring.topology().FindPlacement(partition_.placement);
  context_.log.Write(Severity::kInfo, "takes over as sequencer of partition " +
                                          std::to_string(partition_.partition.value) + " of " +
                                          placement->name + " with ballot " +
                                          std::to_string(ballot_.round) + ", because " +
                                          kReasons[static_cast<std::size_t>(reason_)]);
}

void Sequencer::Add(std::uint64_t id, Instant deadline) {
  waiting_.push_back(id);
  patient_until_ = std::max(patient_until_, deadline);
}

void Sequencer::Recover(Instant until) {
  StopLeading(Reason::kOpenVote);
  recovers_ = true;
  patient_until_ = std::max(patient_until_, until);
}

void Sequencer::Advance(Moment now) {
  if (phase_ != Phase::kIdle) return;
  std::erase_if(waiting_, [&](std::uint64_t id) { return context_.orders.Find(id) == nullptr; });
  if (!HasWork()) return void(times_outbid_ = 0);
  if (!MayLead()) return FailAll(BatchStatus::kNotReady);
  if (leads_ && context_.voter.Promised(partition_) != ballot_) StopLeading(Reason::kOutbid);
  if (!leads_) bid_at_ = now.monotonic;
  closed_ = waiting_.size();
  const bool needs_barrier = NeedsBarrier();
  if (!MayRunAtOnce() || (needs_barrier && !MaySpeculate(now.monotonic))) {
    return Confirm(now, leads_ ? Phase::kConfirming : Phase::kComparing);
  }
  Enter(needs_barrier ? Phase::kSpeculating : Phase::kReported);
  Run(now);
}

void Sequencer::Prepare(Moment now) {
  ++context_.takeovers;
  highest_round_ = std::max(highest_round_, context_.voter.Promised(partition_).round) + 1;
  ballot_.round = highest_round_;
  MERIDIAN_CHECK(ballot_ > context_.voter.Promised(partition_));
  LogTakeover();
  number_ = 0;
  highest_ = {};
  slot_votes_.clear();
  AskVoters(now, Phase::kPreparing, {VoteCall::Kind::kPrepare, partition_, ballot_});
}

// This node answers first, except to an offer. So a voter that has lost its disk can learn from it
// what it counts on.
void Sequencer::AskVoters(Moment now, Phase phase, VoteCall call) {
  Enter(phase);
  call.round = ++round_id_;
  asked_at_ = log().changes();
  const Majorities& voters = FollowRing().voters;
  Bytes message = PackFor(voters, self(), call);
  if (phase == Phase::kOffering) {
    offer_ = std::move(call);
  } else if (!AskSelf(now, std::move(call))) {
    return;
  }
  round_.Begin(now.monotonic, voters, std::move(message),
               leads_ ? VoterRound::Audience::kFew : VoterRound::Audience::kAll,
               context_.orders.size());
  OnDurable(now, context_.turn.durable());
}

bool Sequencer::AskSelf(Moment now, VoteCall call) {
  const bool syncs = context_.voter.NeedsSync(call);
  std::optional<VoteCall> own = context_.voter.Answer(now, std::move(call));
  if (!own || own->kind == VoteCall::Kind::kRefuse) {
    own ? OnOutbid(now, own->vote.promised) : FailAll(BatchStatus::kNotReady);
    return false;
  }
  MERIDIAN_CHECK(context_.voter.Promised(partition_) == ballot_);
  if (phase_ == Phase::kPreparing) OnPromise(*std::move(own));
  own_answer_in_ = syncs ? context_.turn.Barrier() : BatchId{};
  return true;
}

void Sequencer::OnVoteAnswer(Moment now, NodeId from, VoteCall call) {
  if (call.ballot != ballot_ || call.round != round_id_) return;
  if (phase_ != Phase::kPreparing && phase_ != Phase::kOffering && phase_ != Phase::kVoting) return;
  if (call.kind == VoteCall::Kind::kRefuse) return OnOutbid(now, call.vote.promised);
  if (call.kind == VoteCall::Kind::kDeclined) {
    OnDeclined(now, from);
    if (call.vote.promised > ballot_) OnOutbid(now, call.vote.promised);
    return;
  }
  if (phase_ == Phase::kPreparing) {
    OnPromise(std::move(call));
    return CountVote(now, from);
  }
  if (phase_ == Phase::kOffering) OnOfferPassed(now);
  if (phase_ == Phase::kVoting && call.kind == VoteCall::Kind::kAccepted) CountVote(now, from);
}

void Sequencer::OnPromise(VoteCall promise) {
  if (promise.vote.IsAfter(highest_)) highest_ = std::move(promise.vote);
  for (SlotVote& vote : promise.slot_votes) {
    SlotVote& highest = slot_votes_[vote.slot];
    const bool closes = vote.accepted == highest.accepted && !vote.is_open;
    if (vote.accepted > highest.accepted || closes) highest = std::move(vote);
  }
}

// The first takeover of a partition writes what the proposers of format 2 have left open.
std::vector<crdt::RowUpdate> Sequencer::TakeRowsToRecover() {
  std::vector<crdt::RowUpdate> rows = std::exchange(highest_.rows, {}).Decode();
  for (auto& [slot, vote] : std::exchange(slot_votes_, {})) {
    if (!highest_.IsCast()) std::ranges::move(vote.rows, std::back_inserter(rows));
  }
  if (!rows.empty()) ++context_.counters.finished;
  return rows;
}

// A takeover votes even for nothing, so that no lower vote of a minority can win later.
void Sequencer::CountVote(Moment now, NodeId from) {
  if (!round_.Record(from)) return;
  if (phase_ == Phase::kVoting) {
    confirmed_at_ = asked_at_;
    if (name_) decided_.Add(*name_);
    return name_ && leads_ ? Announce() : Write(now);
  }
  decided_ = AboveFloor(highest_.chain.decided, log().Floor(partition_));
  CheckHandsOn(highest_.chain.decided, decided_, log().Floor(partition_));
  std::vector<CommandId> answered;
  answered.reserve(highest_.chain.receipts.size());
  for (const Receipt& receipt : highest_.chain.receipts) answered.push_back(receipt.command);
  receipts_.TakeOver(now.monotonic, std::move(highest_.chain.receipts));
  for (const CommandId command : answered) MERIDIAN_CHECK(receipts_.Find(command) != nullptr);
  // This node may have to apply its own last vote.
  if (context_.replica.open_votes().DotsOf(partition_) != nullptr) {
    context_.turn.prefetches().AllowBlocking();
  }
  Vote(now, TakeRowsToRecover(), highest_.chain.name);
}

// Giving a large batch up would only make a takeover send and write it again.
void Sequencer::AllowTimeForRows(Moment now) {
  std::size_t bytes = 0;
  for (const crdt::RowUpdate& update : rows_) bytes += update.ApproximateBytes();
  const Duration extra = ExtraTimeForBatch(rows_.size(), bytes);
  if (extra == Duration{}) return;
  slow_until_ = now.monotonic + extra;
  patient_until_ = std::max(patient_until_, slow_until_);
  for (const std::uint64_t id : batch_) context_.orders.At(id).awaited_until = slow_until_;
}

void Sequencer::Vote(Moment now, std::vector<crdt::RowUpdate> rows, std::optional<crdt::Dot> name) {
  rows_ = std::move(rows);
  encoded_ = crdt::EncodedRows(rows_);
  AllowTimeForRows(now);
  name_ = name;
  ++number_;
  if (phase_ == Phase::kSpeculating) return Offer(now, CallForVote(now));
  AskVoters(now, Phase::kVoting, CallForVote(now));
}

VoteCall Sequencer::CallForVote(Moment now) {
  VoteChain chain{name_, decided_, receipts_.ForVote(now.monotonic)};
  PartitionVote vote{ballot_, ballot_, number_ - 1, encoded_, std::move(chain)};
  return {VoteCall::Kind::kAccept, partition_, ballot_, round_id_, std::move(vote)};
}

bool Sequencer::EndIfWritten(std::uint64_t id, PendingOrder& pending) {
  if (!std::exchange(pending.is_proposed, false)) return false;
  if (!log().Seen(partition_).Contains(pending.outcome.dots.front())) return false;
  context_.End(id);
  return true;
}

void Sequencer::RunOrQueue(Moment now) {
  if (!context_.IsTurnFull() && context_.queued.empty()) return Run(now);
  Enter(Phase::kQueued);
  context_.queued.push_back(partition_);
}

// This is the same as if the last answer to the barrier had come only now.
void Sequencer::RunQueued(Moment now) {
  if (phase_ != Phase::kQueued) return;
  MayLead() ? Run(now) : FailAll(BatchStatus::kNotReady);
}

void Sequencer::Run(Moment now) {
  MERIDIAN_CHECK(closed_ <= waiting_.size());
  const OrderBallot promised = context_.voter.Promised(partition_);
  if (promised > ballot_) return OnOutbid(now, promised);
  new_receipts_.clear();
  first_dot_.reset();
  BatchRun run(context_.replica, context_.turn, context_.clock, partition_);
  const bool may_propose = MayPropose();
  bool waits_to_mint = false;
  std::uint64_t minted = 0;
  for (; closed_ != 0 && !run.IsFull(); --closed_, waiting_.pop_front()) {
    const std::uint64_t id = waiting_.front();
    PendingOrder* const found = context_.orders.Find(id);
    if (found == nullptr || EndIfWritten(id, *found)) continue;
    PendingOrder& pending = *found;
    if (!may_propose || now.monotonic >= pending.deadline) {
      context_.Fail(id, may_propose ? BatchStatus::kTimedOut : BatchStatus::kNotReady);
      continue;
    }
    waits_to_mint =
        pending.order.may_write && !context_.replica.minter().MayMintOrdered(partition_);
    if (waits_to_mint) break;
    if (phase_ == Phase::kReported && !quorums_.is_alone)
      CheckReport(pending.order.terms, ballot_, log().Seen(partition_));
    const bool is_behind = !parked_.empty() && parked_.Holds(LaneOf(pending));
    if (is_behind || !RunOnce(now, run, pending)) {
      SetAside(now, id, pending);
      continue;
    }
    const BatchOutcome& outcome = pending.outcome;
    CheckReceipt(pending.order.terms, outcome, receipts_);
    if (!outcome.dots.empty()) {
      if (!first_dot_) first_dot_ = outcome.dots.front();
      // The dots of a batch are of one actor, and leave no gap.
      minted += outcome.dots.size();
      MERIDIAN_CHECK(outcome.dots.back().actor == first_dot_->actor);
      MERIDIAN_CHECK(outcome.dots.back().sequence + 1 == first_dot_->sequence + minted);
      pending.is_proposed = true;
    }
    batch_.push_back(id);
  }
  context_.spent_in_turn += run.spent();
  if (batch_.empty()) {
    Enter(waits_to_mint ? Phase::kMinting : Phase::kIdle);
    wake_at_ = now.monotonic + kMintAgain;
    return;
  }
  MERIDIAN_CHECK(!context_.replica.Lacks(partition_));  // This is rule 9.
  ++context_.batches;
  EndRun(now, run.TakeRows());
}

bool Sequencer::RunOnce(Moment now, BatchRun& run, PendingOrder& pending) {
  const std::optional<Attempt>& attempt = pending.order.terms.attempt;
  if (const Bytes* const kept = attempt ? receipts_.Find(attempt->command) : nullptr) {
    TakeReceipt(pending, *kept);
    return true;
  }
  if (!run.Add(now, pending)) return false;
  const BatchOutcome& outcome = pending.outcome;
  if (attempt && outcome.status != BatchStatus::kNotReady &&
      (attempt->is_retry || !outcome.dots.empty())) {
    receipts_.Add(now.monotonic, *attempt, AnswerToKeep(pending.order, outcome));
    new_receipts_.push_back(attempt->command);
  }
  return true;
}

void Sequencer::EndRun(Moment now, std::vector<crdt::RowUpdate> rows) {
  std::optional<crdt::Dot> name;
  bool waits_for_copies = !FollowRing().is_of_three;
  bool is_in_doubt = false;
  for (const std::uint64_t id : batch_) {
    const PendingOrder& pending = context_.orders.At(id);
    if (pending.is_proposed) name = pending.outcome.dots.back();
    waits_for_copies = waits_for_copies || pending.order.terms.waits_for_copies;
    is_in_doubt = is_in_doubt || IsInDoubt(pending.order);
  }
  if (rows.empty() && new_receipts_.empty()) {
    if (phase_ == Phase::kSpeculating) return Confirm(now, Phase::kValidating);
    return is_in_doubt ? Confirm(now, Phase::kReconfirming) : Answer();
  }
  if (quorums_.is_alone && new_receipts_.empty()) {
    rows_ = std::move(rows);
    if (context_.ring.LeavesRegion(partition_.placement)) encoded_ = crdt::EncodedRows(rows_);
    AllowTimeForRows(now);
    return Write(now);
  }
  Vote(now, std::move(rows), waits_for_copies ? std::nullopt : name);
}

void Sequencer::SetAside(Moment now, std::uint64_t id, PendingOrder& pending) {
  Prefetches& prefetches = context_.turn.prefetches();
  if (!pending.gate.IsWaiting(context_.turn) && !parked_.Holds(LaneOf(pending))) {
    pending.has_waited = true;
    postponed_.push_back(id);
    resume_at_ = std::min(resume_at_, now.monotonic + kRunPostponedAgain);
  } else if (prefetches.IsOverloaded()) {
    prefetches.Cancel(pending.gate.id());
    context_.Fail(id, BatchStatus::kOverloaded);
  } else {
    parked_.Park(LaneOf(pending), {id, pending.gate});
  }
}

// They came before all that wait, and before any barrier that is under way.
void Sequencer::PutBack(const std::vector<ParkedWork<std::uint64_t>::Item>& parked) {
  for (const auto& item : parked | std::views::reverse) waiting_.push_front(item.work);
  closed_ += parked.size();
}

void Sequencer::OnPrefetched(const std::vector<std::uint64_t>& ids) {
  if (!parked_.empty()) PutBack(parked_.TakeReady(ids));
}

void Sequencer::GiveUpParked() {
  for (const auto& item : parked_.TakeLanesWith([](std::uint64_t) { return true; }))
    context_.Fail(item.work, BatchStatus::kNotReady);
}

bool Sequencer::SyncsRows() const {
  return std::ranges::any_of(rows_, [&](const crdt::RowUpdate& update) {
    return context_.ring.topology().Syncs(update.key.space);
  });
}

// An actor mints only while it holds all that it has minted (rule 2).
bool Sequencer::Apply(bool waits_for_sync) {
  crdt::EncodedRows fed = std::exchange(encoded_, {});
  if (!context_.ring.LeavesRegion(partition_.placement)) {
    fed = {};
  } else if (!leads_) {
    // Rows that a takeover is the first to write would otherwise wait for the gateways' log reads.
    const auto is_new = [&](const crdt::StampedDot& version) {
      return !log().Seen(partition_).Contains(version.dot);
    };
    fed =
        fed.Only([&](crdt::EncodedRow row) { return std::ranges::any_of(row.versions(), is_new); });
  }
  bool is_kept = true;
  for (crdt::RowUpdate& update : std::exchange(rows_, {}))
    is_kept = context_.replica.Apply(std::move(update)) && is_kept;
  if (!fed.empty())
    context_.minted.push_back(
        {std::move(fed), waits_for_sync ? context_.turn.Barrier() : BatchId{}});
  if (!is_kept) context_.replica.minter().EndOrdered(partition_);
  return is_kept;
}

// The votes keep the rows safe, so they need no sync of their own.
void Sequencer::Announce() {
  const Bytes message = Pack(Decided{partition_, name_.value().actor, encoded_});
  for (const NodeId node : writers().waiting()) {
    if (node != self()) context_.turn.SendUnhurried(context_.ring.Process(node), message);
  }
  const Turn::LazyWrites lazy(context_.turn);
  const bool is_kept = Apply(!SyncsRows());
  Answer();
  if (!is_kept) StopLeading(Reason::kFailure);
}

// The rows are decided: whoever takes over from now on would write them as well.
void Sequencer::Write(Moment now) {
  Enter(Phase::kWriting);
  own_answer_in_.reset();
  if (rows_.empty()) return Answer();
  Turn& turn = context_.turn;
  if (!leads_) turn.prefetches().AllowBlocking();  // Another sequencer has run this batch.
  write_id_ = context_.replica.minter().NewMessageId();
  // It has no deadline, because new orders keep the round going, and each repeat would be too late.
  Bytes message = PackFor(writers(), self(), Replicate{write_id_, encoded_, {}});
  // A replica that acknowledged a message without the rows would count as their holder.
  MERIDIAN_CHECK(message.empty() || encoded_.size() == rows_.size());
  round_.Begin(now.monotonic, writers(), std::move(message), VoterRound::Audience::kAll,
               context_.orders.size());
  const bool syncs = SyncsRows();
  if (!Apply(true)) {
    has_caught_up_ = false;
    return;
  }
  own_answer_in_ = syncs ? turn.Barrier() : BatchId{};
  OnDurable(now, turn.durable());
}

bool Sequencer::OnReplicateAck(NodeId from, std::uint64_t id) {
  if (phase_ != Phase::kWriting || id != write_id_) return false;
  if (round_.Record(from)) Answer();
  return true;
}

void Sequencer::OnDurable(Moment now, BatchId up_to) {
  if (phase_ == Phase::kMinting) wake_at_ = now.monotonic;
  if (!own_answer_in_ || *own_answer_in_ > up_to) return;
  own_answer_in_.reset();
  if (phase_ != Phase::kWriting) return CountVote(now, self());
  if (round_.Record(self())) Answer();
}

// A takeover ends here too, as a batch without orders.
void Sequencer::Answer() {
  const bool has_no_round =
      phase_ == Phase::kConfirming || phase_ == Phase::kReported || phase_ == Phase::kQueued;
  // Nothing is answered before a majority has confirmed the ballot, or has voted.
  MERIDIAN_CHECK(has_no_round || phase_ == Phase::kValidating || phase_ == Phase::kReconfirming ||
                 phase_ == Phase::kVoting || phase_ == Phase::kWriting);
  if (!batch_.empty()) times_outbid_ = 0;
  for (const std::uint64_t id : batch_) {
    PendingOrder* const pending = context_.orders.Find(id);
    if (pending == nullptr) continue;
    // A write is answered only after a vote or a write round.
    MERIDIAN_CHECK(!pending->is_proposed || phase_ == Phase::kVoting || phase_ == Phase::kWriting);
    // A change since the ballot was confirmed may be a part of a later sequencer's batch.
    if (has_no_round && !quorums_.is_alone && !pending->order.spans_partition) {
      const std::uint16_t slot = SlotOfToken({LaneOf(*pending)});
      MERIDIAN_CHECK(log().slots().ChangedInRegionAt(slot) <= confirmed_at_);
    }
    context_.End(id);
  }
  batch_.clear();
  Enter(Phase::kIdle);
  own_answer_in_.reset();
  leads_ = true;
  recovers_ = false;
}

// In a duel the rival may have the same commands, so it is left more time than they took here.
void Sequencer::OnOutbid(Moment now, OrderBallot promised) {
  ++context_.counters.outbid;
  highest_round_ = std::max(highest_round_, promised.round);
  Resign(Reason::kOutbid);
  recovers_ = false;  // The other sequencer does that.
  Enter(Phase::kPausing);
  const Duration lost = times_outbid_ == 0 ? Duration{} : now.monotonic - bid_at_;
  const Duration yielded = std::min(lost * 3 / 2, kYieldedAtMost);
  wake_at_ = now.monotonic + yielded + PauseOf(ballot_, times_outbid_++);
}

void Sequencer::PutBatchBack() {
  PutBack(parked_.TakeLanesWith([](std::uint64_t) { return true; }));
  waiting_.insert(waiting_.begin(), batch_.begin(), batch_.end());
  ResumePostponed();
  batch_.clear();
  rows_.clear();
  encoded_ = {};
  offer_ = {};
}

void Sequencer::Resign(Reason reason) {
  // Dots that are never written must be the last of their actor, or they would leave a gap.
  if (phase_ == Phase::kOffering || (phase_ == Phase::kVoting && leads_)) {
    context_.replica.minter().EndOrdered(partition_);
  }
  PutBatchBack();
  own_answer_in_.reset();
  Enter(Phase::kIdle);
  StopLeading(reason);
}

void Sequencer::FailAll(BatchStatus status) {
  Resign(Reason::kFailure);
  recovers_ = false;
  for (const std::uint64_t id : std::exchange(waiting_, {})) context_.Fail(id, status);
}

// Answers under the view before count for nothing.
void Sequencer::FollowView() {
  Resign(Reason::kNewView);
  const bool may_propose = MayPropose();
  for (const std::uint64_t id : waiting_) {
    const PendingOrder* const pending = context_.orders.Find(id);
    if (pending == nullptr) continue;
    const NamespaceId space = pending->order.place.space;
    const bool has_space =
        space == NamespaceId{} || context_.ring.topology().FindNamespace(space) != nullptr;
    if (!has_space || (!may_propose && !pending->is_proposed)) {
      context_.Fail(id, BatchStatus::kNotReady);
    }
  }
}

void Sequencer::ResumePostponed() {
  waiting_.insert(waiting_.end(), postponed_.begin(), postponed_.end());
  postponed_.clear();
  resume_at_ = kNever;
}

void Sequencer::Tick(Moment now) {
  if (now.monotonic >= resume_at_) ResumePostponed();
  if (phase_ == Phase::kIdle || now.monotonic < DeadlineOfPhase()) return;
  if (now.monotonic >= patient_until_) return FailAll(BatchStatus::kTimedOut);
  if (phase_ == Phase::kPausing || phase_ == Phase::kMinting) {
    Enter(Phase::kIdle);
  } else if (phase_ == Phase::kOffering && round_.has_decline()) {
    Resign(Reason::kOpenVote);  // The silent peer may have voted.
  } else if (phase_ != Phase::kQueued) {
    round_.Repeat(now.monotonic);
  }
}

Instant Sequencer::NextDeadline() const {
  return std::min(resume_at_, DeadlineOfPhase());
}

Instant Sequencer::DeadlineOfPhase() const {
  if (phase_ == Phase::kIdle) return HasWork() ? Instant{} : kNever;
  if (phase_ == Phase::kQueued) return Instant{};
  return phase_ == Phase::kPausing || phase_ == Phase::kMinting ? wake_at_ : round_.repeat_at();
}

}  // namespace meridian::local
