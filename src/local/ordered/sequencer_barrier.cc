// The part of Sequencer that finds out what a majority holds, and whether the ballot still stands.

#include <algorithm>

#include "base/check.h"
#include "local/ordered/sequencer.h"

namespace meridian::local {
namespace {

// A node that lacks more dots than this leaves the partition to a peer until it has caught up.
constexpr std::uint64_t kFarBehind = 2000;
constexpr unsigned kEarlierVotesMetMax = 3;

std::uint16_t SlotOfOrder(const BatchOrder& order) {
  return SlotOfToken(order.place.token);
}

std::vector<std::uint16_t> DistinctSlots(std::vector<std::uint16_t> slots) {
  std::ranges::sort(slots);
  slots.erase(std::ranges::unique(slots).begin(), slots.end());
  return slots;
}

}  // namespace

bool Sequencer::IsInDoubt(const BatchOrder& order) const {
  if (quorums_.is_alone) return false;
  const unsigned bits = kSlotBits - context_.ring.topology().partition_bits;
  const unsigned first =
      order.spans_partition ? unsigned{partition_.partition.value} << bits : SlotOfOrder(order);
  const unsigned end = first + (order.spans_partition ? 1U << bits : 1U);
  for (unsigned slot = first; slot < end; ++slot) {
    if (log().slots().ChangedInRegionAt(static_cast<std::uint16_t>(slot)) > confirmed_at_)
      return true;
  }
  return false;
}

// The report was made after the command had come, so it is as good as an answer to a barrier.
bool Sequencer::IsReported(const BatchOrder& order) const {
  const std::optional<ReplicaReport>& report = order.terms.report;
  return report && !order.spans_partition && order.terms.view == context_.ring.view() &&
         report->promised <= ballot_ && log().Seen(partition_).Covers(report->dots) &&
         !IsInDoubt(order);
}

bool Sequencer::MayRunAtOnce() const {
  return has_caught_up_ && !context_.IsTurnFull() && context_.queued.empty();
}

bool Sequencer::NeedsBarrier() {
  const auto is_reported = [&](std::uint64_t id) {
    return IsReported(context_.orders.At(id).order);
  };
  return !FollowRing().is_alone &&
         !(quorums_.is_of_three && std::ranges::all_of(waiting_, is_reported));
}

std::vector<std::uint16_t> Sequencer::SlotsOfBatch() const {
  std::vector<std::uint16_t> slots;
  slots.reserve(batch_.size());
  for (const std::uint64_t id : batch_) {
    const PendingOrder* const pending = context_.orders.Find(id);
    if (pending != nullptr) slots.push_back(SlotOfOrder(pending->order));
  }
  return DistinctSlots(std::move(slots));
}

// The first barrier of a ballot is about all slots, because it brings the earlier ballots' rows.
std::vector<std::uint16_t> Sequencer::SlotsOfBarrier() const {
  std::vector<std::uint16_t> slots;
  if (!has_caught_up_) return slots;
  if (phase_ == Phase::kReconfirming) return {0};  // Its dots are not looked at.
  if (phase_ == Phase::kValidating) return SlotsOfBatch();
  for (const std::uint64_t id : waiting_) {
    slots.push_back(SlotOfOrder(context_.orders.At(id).order));
  }
  // These may join the batch, and those that a speculative run has parked have had no barrier.
  parked_.VisitLanes([&](std::uint64_t token) { slots.push_back(SlotOfToken({token})); });
  return DistinctSlots(std::move(slots));
}

void Sequencer::Confirm(Moment now, Phase phase) {
  Enter(phase);
  wanted_.clear();
  own_answer_in_.reset();
  asked_at_ = log().changes();
  earlier_votes_met_ = 0;
  const bool compares = phase == Phase::kComparing;
  if (compares) ballot_ = {0, context_.replica.actor()};
  BarrierCall call{BarrierCall::Kind::kConfirm, partition_, ballot_, ++round_id_};
  const Majorities& voters = FollowRing().voters;
  if (!voters.WaitsOnlyFor(self())) {
    context_.barriers += compares ? 0 : 1;
    call.scope.slots = SlotsOfBarrier();
    if (call.scope.slots.empty()) call.digest = {log().Digest(partition_)};
  }
  // An order that waits for the disk may join the batch, so the barrier is about its slot too.
  if (phase == Phase::kConfirming && !call.scope.slots.empty()) {
    parked_.VisitLanes([&](std::uint64_t lane) {
      MERIDIAN_CHECK(std::ranges::binary_search(call.scope.slots, SlotOfToken({lane})));
    });
  }
  // The first barrier of a ballot brings the rows of all slots.
  MERIDIAN_CHECK(has_caught_up_ || call.scope.slots.empty());
  Bytes message = PackFor(voters, self(), call);
  round_.Begin(now.monotonic, voters, std::move(message),
               compares ? VoterRound::Audience::kAll : VoterRound::Audience::kFew,
               context_.orders.size());
  OnConfirmed(now, self(), {.promised = context_.voter.Promised(partition_)});
}

void Sequencer::OnBarrierAnswer(Moment now, NodeId from, BarrierCall call) {
  if (call.ballot != ballot_ || call.round != round_id_) return;
  const bool is_awaited = phase_ == Phase::kComparing || phase_ == Phase::kConfirming ||
                          phase_ == Phase::kValidating || phase_ == Phase::kReconfirming;
  if (!is_awaited) return;
  if (!MayLead()) return FailAll(BatchStatus::kNotReady);
  if (call.kind != BarrierCall::Kind::kConfirmed) {
    if (wanted_.contains(from)) OnPulled(now, from, std::move(call));
    return;
  }
  const bool had_caught_up = has_caught_up_;
  OnConfirmed(now, from, call);
  // No ballot begins its work on the word of a voter that knows a later one, or hides a write.
  if (has_caught_up_ && !had_caught_up)
    MERIDIAN_CHECK(call.promised <= call.ballot && !call.scope.has_earlier_vote);
}

void Sequencer::OnConfirmed(Moment now, NodeId from, const BarrierCall& call) {
  const crdt::SeenVector& seen = log().Seen(partition_);
  if (phase_ == Phase::kComparing) {
    highest_round_ = std::max(highest_round_, call.promised.round);
    const std::uint64_t lacking = call.dots.Without(seen).Count();
    if (lacking > kFarBehind && lacking > seen.Without(call.dots).Count()) {
      return FailAll(BatchStatus::kNotReady);
    }
  } else if (call.promised > ballot_) {
    return OnOutbid(now, call.promised);
  } else if (call.scope.has_earlier_vote && !has_caught_up_) {
    // Another peer may do. If none does, the next takeover tells this one what became of its vote.
    if (++earlier_votes_met_ == kEarlierVotesMetMax) Resign(Reason::kOpenVote);
    return;
  } else if (phase_ != Phase::kReconfirming && !seen.Covers(call.dots)) {
    // Only the difference that was reported first is pulled, so the barrier ends under any load.
    crdt::SeenVector& wanted = wanted_.try_emplace(from, call.dots).first->second;
    wanted = wanted.Without(seen);
    if (!wanted.empty()) return Pull(from);
  }
  CountConfirmation(now, from);
}

void Sequencer::Pull(NodeId from) {
  ++context_.pulls;
  BarrierCall call{BarrierCall::Kind::kPull, partition_, ballot_, round_id_};
  call.dots = wanted_.at(from);
  context_.turn.Send(context_.ring.Process(from), Pack(call));
}

void Sequencer::OnPulled(Moment now, NodeId from, BarrierCall call) {
  PauseSpeculation(now.monotonic);
  for (crdt::RowUpdate& update : call.rows) {
    if (!context_.replica.Apply(std::move(update))) return FailAll(BatchStatus::kNotReady);
  }
  crdt::SeenVector& wanted = wanted_.at(from);
  const std::uint64_t before = wanted.Count();
  wanted = wanted.Without(log().Seen(partition_));
  if (!call.more || wanted.empty()) return CountConfirmation(now, from);
  if (wanted.Count() == before) return;  // The round's repeat asks again.
  round_.Postpone(now.monotonic);
  Pull(from);
}

void Sequencer::CountConfirmation(Moment now, NodeId from) {
  if (!round_.Record(from)) return;
  if (phase_ == Phase::kComparing) return Prepare(now);
  confirmed_at_ = asked_at_;
  if (phase_ == Phase::kReconfirming) return Answer();
  if (phase_ == Phase::kValidating) return OnValidated(now);
  has_caught_up_ = true;
  RunOrQueue(now);
}

}  // namespace meridian::local
