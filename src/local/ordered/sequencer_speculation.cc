// The part of Sequencer that runs a batch before its barrier, which saves a write one round.
//
//     it writes, and a peer passes the offer      this node votes too, while the peer syncs
//     all peers that were asked decline it        it runs again after a barrier, with the same dots
//     one declines, and the other is silent       a takeover decides whether it has happened
//     it writes nothing                           a barrier follows, and it runs again if need be
//
// A peer passes an offer if the batch has seen all that the peer holds of its slots. So each vote
// that a takeover may find is for a run that has missed nothing.

#include <algorithm>

#include "base/check.h"
#include "local/ordered/sequencer.h"

namespace meridian::local {
namespace {

constexpr Duration kSpeculationPause = std::chrono::seconds(1);
// An offer holds the whole seen vector, which grows with every start of a node. A barrier does not.
constexpr std::size_t kOfferedActorsMax = 64;

bool HasOpenVote(const Replica& replica, crdt::PartitionKey partition,
                 const std::optional<crdt::Dot>& name) {
  const crdt::SeenVector* const dots = replica.open_votes().DotsOf(partition);
  return name && dots != nullptr && dots->Contains(*name);
}

}  // namespace

// An offer that nobody answers is perhaps written, so none is made to peers that have been silent.
bool Sequencer::MaySpeculate(Instant now) const {
  if (!quorums_.is_of_three || now < speculates_from_) return false;
  if (log().Seen(partition_).entries().size() > kOfferedActorsMax) return false;
  bool may_write = false;
  for (const std::uint64_t id : waiting_) {
    const BatchOrder& order = context_.orders.At(id).order;
    if (order.spans_partition || (order.terms.report && !IsReported(order))) return false;
    may_write = may_write || order.may_write;
  }
  return may_write && round_.HasQuickMajority(quorums_.voters);
}

// While others write the same keys, most batches would run twice.
void Sequencer::PauseSpeculation(Instant now) {
  speculates_from_ = now + kSpeculationPause;
}

void Sequencer::Offer(Moment now, VoteCall call) {
  call.kind = VoteCall::Kind::kOffer;
  call.check = {SlotsOfBatch(), log().Seen(partition_)};
  call.check.voters.reserve(quorums_.voters.waiting().size());
  for (const NodeId node : quorums_.voters.waiting()) {
    const std::uint32_t incarnation = context_.liveness.IncarnationOf(node);
    if (node == self() || incarnation == 0) continue;
    call.check.voters.push_back(Actor::Of(context_.ring.self().region, node, incarnation));
  }
  // The voters check the slots that the batch has only read, too.
  for (const std::uint64_t id : batch_) {
    const Token token = context_.orders.At(id).order.place.token;
    MERIDIAN_CHECK(std::ranges::binary_search(call.check.slots, SlotOfToken(token)));
  }
  context_.voter.NoteOwnOffer(call);
  const bool had_voted = HasOpenVote(context_.replica, partition_, name_);
  AskVoters(now, Phase::kOffering, std::move(call));
  // A takeover could revive this node's vote, although no peer has passed the offer.
  MERIDIAN_CHECK(had_voted || !HasOpenVote(context_.replica, partition_, name_));
}

void Sequencer::OnOfferPassed(Moment now) {
  if (!MayLead()) return FailAll(BatchStatus::kNotReady);
  Enter(Phase::kVoting);
  offer_.kind = VoteCall::Kind::kAccept;
  if (AskSelf(now, std::exchange(offer_, {}))) OnDurable(now, context_.turn.durable());
}

void Sequencer::OnDeclined(Moment now, NodeId from) {
  PauseSpeculation(now.monotonic);
  // The other peer has passed the offer, so this one need not check it.
  if (phase_ == Phase::kVoting) {
    return context_.turn.Send(context_.ring.Process(from), Pack(CallForVote(now)));
  }
  if (phase_ != Phase::kOffering) return;
  if (!round_.RecordDecline(from)) return round_.Postpone(now.monotonic);
  DiscardRun();
  Enter(Phase::kIdle);
}

// The peer may have voted for the offer before it lost its disk, and has now learned no such vote.
void Sequencer::OnVoteTold() {
  if (phase_ == Phase::kOffering) Resign(Reason::kOpenVote);
}

// If the barrier has left the slots as they were, a second run would only repeat the first.
void Sequencer::OnValidated(Moment now) {
  const auto has_changed = [&](std::uint16_t slot) {
    return log().slots().ChangedAt(slot) > asked_at_;
  };
  if (std::ranges::none_of(SlotsOfBatch(), has_changed)) return Answer();
  const std::size_t validated = batch_.size();
  DiscardRun();
  closed_ = validated;
  RunOrQueue(now);
}

void Sequencer::DiscardRun() {
  // Dots are minted again only if this node has neither voted for them nor written them.
  MERIDIAN_CHECK(phase_ == Phase::kOffering || phase_ == Phase::kValidating);
  ++context_.second_runs;
  if (first_dot_) context_.replica.minter().RewindOrdered(partition_, *first_dot_);
  for (const CommandId command : new_receipts_) receipts_.Withdraw(command);
  for (const std::uint64_t id : batch_) {
    PendingOrder* const pending = context_.orders.Find(id);
    if (pending == nullptr || !std::exchange(pending->is_proposed, false)) continue;
    // Its second run must not be answered from the receipt of the first.
    const std::optional<Attempt>& attempt = pending->order.terms.attempt;
    MERIDIAN_CHECK(!attempt || receipts_.Find(attempt->command) == nullptr);
  }
  PutBatchBack();
}

}  // namespace meridian::local
