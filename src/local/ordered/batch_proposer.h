// Until the upgrade to format 3 is finalized, this stands in the place of the sequencer.
//
// Runs ordered batches that this node proposes: conditional writes, of which of two at most one
// wins in a region, whatever node they are asked of and whoever dies meanwhile.
//
//     prepare ─> most voters promise, with their rows ─> decide ─> accept ─> most have voted
//     ─> the rows are written as those of any put ─> most primaries hold them ─> outcome; done
//
// The rows of a promise count only if all promises know the same latest proposal, which is written:
// else one of them may have been read before it was. Then the batch asks once more, and names that
// proposal, so that all know it.
//
// A promise may tell of a proposal that is still open. That one is written first, whoever proposed
// it, and the batch begins again. So each batch sees all that was in order before it, and every
// write that a quorum of the primaries had acknowledged when it began.
//
// One batch of a slot runs here at a time. Two nodes that propose for one slot outbid each other:
// the loser waits a moment and begins again. Whether its own proposal was written all the same it
// sees from the rows, whose context then has the proposal's dot. Of what is proposed in a partition
// one dot at a time is undecided (Minter::MintOrdered).
//
// Source: Lamport, "Paxos made simple", 2001; Rystsov, "CASPaxos", 2018.

#pragma once

#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "base/timer_queue.h"
#include "crdt/hybrid_clock.h"
#include "local/coordinator/put_coordinator.h"
#include "local/membership/liveness.h"
#include "local/ordered/majorities.h"
#include "local/ordered/ordered_batch.h"
#include "local/ordered/slot_voter.h"
#include "local/part.h"

namespace meridian::local {

class BatchProposer final : public Part {
 public:
  // All of these must outlive this object.
  BatchProposer(const topology::Ring& ring, Turn& turn, Replica& replica, SlotVoter& voter,
                const Liveness& liveness, BatchProposerOptions options);
  ~BatchProposer();

  // Requires keys of one slot, which this region holds.
  void Run(Moment now, BatchOrder order);

  // An answer of a voter.
  void OnAnswer(Moment now, NodeId from, OrderCall call);
  // False when the rows were not sent from here.
  bool OnReplicateAck(Moment now, NodeId from, std::uint64_t id);
  void OnDurable(Moment now, BatchId up_to) override;
  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  // Ends all batches, for the sequencer to go on with.
  std::vector<PendingOrder> HandOver();

  std::vector<BatchOutcome> TakeOutcomes() { return std::exchange(outcomes_, {}); }
  // Rows minted since the last call that other regions hold, too.
  std::vector<PutCoordinator::Minted> TakeMinted() { return std::exchange(minted_, {}); }
  const BatchCounters& counters() const { return counters_; }

 private:
  // These are of the .cc alone.
  struct Attempt;
  struct Batch;

  NodeId self() const { return {ring_.self().number}; }
  bool HasOpenVotes() const;
  void Add(Moment now, std::unique_ptr<Batch> batch);
  // The batch that runs for the slot; null when none does.
  Batch* Running(OrderSlot slot);

  void Prepare(Moment now, Batch& batch);
  // All voters; this node's own answer counts when it is durable, like any other.
  void AskVoters(Moment now, Batch& batch, const OrderCall& call);
  void AskSilent(Moment now, Batch& batch);
  void OnPromise(Moment now, NodeId from, Batch& batch, OrderCall call);
  void Judge(Moment now, Batch& batch);
  // False when more has to be read first.
  static bool Decide(Moment now, Batch& batch);
  // The own proposal that turned out to be decided; null when none was.
  const Attempt* Decided(const Batch& batch) const;
  void Propose(Moment now, Batch& batch);
  Attempt Mint(Moment now, const Batch& batch, const BatchDecision& decision);
  void AskForVotes(Moment now, Batch& batch, std::vector<crdt::RowUpdate> rows);
  void WriteRows(Moment now, Batch& batch);
  void EndIfWritten(Moment now, Batch& batch);
  void OnRefused(Moment now, Batch& batch);
  void TellDone(Moment now, const Batch& batch, OrderBallot ballot);

  // One batch of a partition at a time has a dot that is undecided.
  bool IsFirstInLane(std::uint64_t id, crdt::PartitionKey partition);
  void LeaveLane(Moment now, std::uint64_t id, crdt::PartitionKey partition);
  // None of the own proposals will be written by this node: their dots are the last of their actor.
  void GiveUpAttempts(Batch& batch);
  BatchOutcome OutcomeOf(const Batch& batch, BatchStatus status) const;
  BatchOutcome Success(BatchOutcome outcome, const Attempt& attempt) const;
  void Fail(Moment now, Batch& batch, BatchStatus status);
  // Without an outcome nobody waits for one.
  void End(Moment now, std::uint64_t id, std::optional<BatchOutcome> outcome);
  void EndOrphans(Moment now);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  SlotVoter& voter_;
  const Liveness& liveness_;
  BatchProposerOptions options_;
  crdt::HybridClock clock_;
  std::uint64_t last_id_ = 0;
  std::uint64_t highest_round_ = 0;  // that was heard of
  std::map<std::uint64_t, std::unique_ptr<Batch>> batches_;
  std::map<OrderSlot, std::deque<std::uint64_t>> slots_;           // who runs, and who waits
  std::map<crdt::PartitionKey, std::deque<std::uint64_t>> lanes_;  // who may mint, and who waits
  std::map<std::uint64_t, std::uint64_t> writes_;                  // by the id of their message
  std::vector<std::pair<BatchId, OrderCall>> own_answers_;         // not durable yet
  std::vector<std::pair<BatchId, std::uint64_t>> own_copies_;      // likewise, by that message
  Instant next_look_{};  // for votes whose proposer is gone
  TimerQueue timers_;
  std::vector<BatchOutcome> outcomes_;
  std::vector<PutCoordinator::Minted> minted_;
  BatchCounters counters_;
};

}  // namespace meridian::local
