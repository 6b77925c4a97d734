// Puts the commands of one partition in order, one bounded batch at a time.
//
//     take over   compare seen vectors -> collect promises -> vote and write the highest vote again
//     each batch  barrier -> run -> vote -> write -> answer
//     with three replicas:  barrier or reports -> run -> vote -> answer
//                                        or run -> a vote that carries the barrier -> answer
//                  with one replica:     run -> write -> answer
//
// The barrier confirms the ballot with a majority, and pulls the rows that it has and this copy
// lacks. So a command sees every write that a majority had acknowledged when it arrived. Of three
// replicas, the one that has forwarded a command and this one are a majority, so its report can
// stand for the barrier. A batch that writes nothing needs no vote. If its slots have changed since
// the ballot was last confirmed, it confirms it again, because the change may be a part of a later
// sequencer's batch.
//
// A refusal, a long silence or a new view ends the ballot. Commands that were put to a vote then
// wait for the next takeover: after its barrier their dots are either here, or never will be.
//
// Any voter may take over at any time, which is safe. node/requests/sequencer_choice makes it rare,
// and each takeover is logged with its reason.
//
// Source: Lamport, "Paxos made simple", 2001, section 3.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/id_table.h"
#include "base/parked_work.h"
#include "local/coordinator/put_coordinator.h"
#include "local/ordered/partition_voter.h"
#include "local/ordered/proposals.h"
#include "local/ordered/receipts.h"
#include "local/ordered/voter_round.h"

namespace meridian::local {

// What the sequencers of a node share.
struct SequencerContext {
  const topology::Ring& ring;
  Turn& turn;
  Log& log;
  Replica& replica;
  const Liveness& liveness;
  PartitionVoter& voter;
  crdt::HybridClock clock;
  IdTable<PendingOrder> orders{};  // One that has ended is gone from here.
  std::vector<IdTable<PendingOrder>::Node> ended{};
  std::vector<PutCoordinator::Minted> minted{};
  std::vector<NodeId> quick_peers{};
  BatchCounters counters{};
  std::uint64_t takeovers = 0;
  std::uint64_t batches = 0;
  std::uint64_t barriers = 0;
  std::uint64_t pulls = 0;
  std::uint64_t second_runs = 0;
  // Slow scripts of many partitions must not add up in one turn, or the node would seem dead. So
  // batches take turns once this much time is spent.
  static constexpr Duration kTimeOfAFullTurn = std::chrono::milliseconds(100);
  Duration spent_in_turn{};
  std::deque<crdt::PartitionKey> queued{};

  bool IsTurnFull() const { return spent_in_turn >= kTimeOfAFullTurn; }

  // Requires an order that has an outcome, and has not ended.
  void End(std::uint64_t id);
  // Ends the order, unless it has ended. The failure says whether it may have been written.
  [[gnu::cold]] void Fail(std::uint64_t id, BatchStatus status);
};

class BatchRun;

class Sequencer {
 public:
  // `context` must outlive this object.
  Sequencer(SequencerContext& context, crdt::PartitionKey partition)
      : context_(context),
        partition_(partition),
        round_(context.ring, context.turn, context.quick_peers) {}

  // Queues an order of the context.
  void Add(std::uint64_t id, Instant deadline);
  // Has the partition taken over, even without an order, so that its highest vote gets written.
  void Recover(Instant until);
  // Begins a batch, if orders wait and none is running. Call this at the end of a turn.
  void Advance(Moment now);
  // Runs the batch that has waited in the context's queue, if it still does.
  void RunQueued(Moment now);

  void OnVoteAnswer(Moment now, NodeId from, VoteCall call);
  void OnBarrierAnswer(Moment now, NodeId from, BarrierCall call);
  // This node has told its vote to a peer, which may have lost its disk.
  void OnVoteTold();
  // False if the rows were not sent from here.
  bool OnReplicateAck(NodeId from, std::uint64_t id);
  void OnDurable(Moment now, BatchId up_to);
  void OnPrefetched(const std::vector<std::uint64_t>& ids);
  // Fails the orders that wait for the disk, so that another replica can be asked.
  void GiveUpParked();
  void FollowView();
  void Tick(Moment now);
  Instant NextDeadline() const;

  // No other try of this command can come.
  void ForgetReceipt(CommandId command) { receipts_.Erase(command); }
  // Only a sequencer that is active is told of answers and of the time.
  bool is_active() const { return is_active_; }
  void SetActive(bool is_active) { is_active_ = is_active; }
  crdt::PartitionKey partition() const { return partition_; }
  bool leads() const { return leads_; }
  // Returns what local::MayPropose does, and asks the ring only once in each view.
  bool MayPropose();
  // Whether a replica's report can stand for a barrier.
  bool TakesReports() { return FollowRing().is_of_three; }
  const Majorities& writers() { return FollowRing().writers; }
  // Until then, the replicas may be occupied with a large batch.
  Instant slow_until() const { return slow_until_; }
  bool IsIdle() const {
    return !HasWork() && phase_ == Phase::kIdle && postponed_.empty() && parked_.empty();
  }

 private:
  enum class Phase : std::uint8_t {
    kIdle,
    kComparing,    // It finds out whether it is far behind, and which ballot it has to beat.
    kPreparing,    // It asks for promises.
    kConfirming,   // The barrier is under way.
    kReported,     // The batch needs no barrier.
    kSpeculating,  // The batch runs before its barrier.
    kOffering,     // Its vote carries the barrier, and no peer has passed that yet.
    kValidating,   // It has nothing to vote on, so its barrier follows alone.
    kQueued,       // The barrier is passed, and the batch waits for a later turn.
    kMinting,      // It waits until it may mint.
    kReconfirming,
    kVoting,
    kWriting,
    kPausing,  // It was outbid.
  };
  // Why this node does not lead the partition.
  enum class Reason : std::uint8_t { kStart, kNewView, kOutbid, kOpenVote, kFailure };
  // Every round begins with a copy of these, which is cheaper than to make them anew.
  struct Quorums {
    std::optional<std::uint64_t> view{};
    Majorities voters{};
    Majorities writers{};
    // These two hold only while no partition moves.
    bool is_alone = false;
    bool is_of_three = false;
  };

  const Quorums& FollowRing();
  NodeId self() const { return {context_.ring.self().number}; }
  const PartitionLog& log() const { return context_.replica.log(); }
  bool MayLead() const;
  // States the invariants: which phase may follow which, and what must hold by then.
  bool MayEnter(Phase next) const;
  void Enter(Phase next);
  void StopLeading(Reason reason);
  void LogTakeover() const;
  bool HasWork() const { return !waiting_.empty() || recovers_; }
  Instant DeadlineOfPhase() const;
  void ResumePostponed();
  // Keeps an order that cannot run yet.
  void SetAside(Moment now, std::uint64_t id, PendingOrder& pending);
  void PutBack(const std::vector<ParkedWork<std::uint64_t>::Item>& parked);

  // These are in sequencer_barrier.cc.
  bool IsReported(const BatchOrder& order) const;
  bool MayRunAtOnce() const;
  bool NeedsBarrier();
  // Whether a later sequencer may have written to the order's slot.
  bool IsInDoubt(const BatchOrder& order) const;
  std::vector<std::uint16_t> SlotsOfBatch() const;
  std::vector<std::uint16_t> SlotsOfBarrier() const;
  void Confirm(Moment now, Phase phase);
  void OnConfirmed(Moment now, NodeId from, const BarrierCall& call);
  void OnPulled(Moment now, NodeId from, BarrierCall call);
  void Pull(NodeId from);
  void CountConfirmation(Moment now, NodeId from);

  // These are in sequencer_speculation.cc.
  bool MaySpeculate(Instant now) const;
  void PauseSpeculation(Instant now);
  void Offer(Moment now, VoteCall call);
  void OnOfferPassed(Moment now);
  void OnDeclined(Moment now, NodeId from);
  void OnValidated(Moment now);
  void DiscardRun();

  void Prepare(Moment now);
  void AskVoters(Moment now, Phase phase, VoteCall call);
  // Returns false if that has ended the ballot.
  bool AskSelf(Moment now, VoteCall call);
  void OnPromise(VoteCall promise);
  std::vector<crdt::RowUpdate> TakeRowsToRecover();
  void CountVote(Moment now, NodeId from);
  void Vote(Moment now, std::vector<crdt::RowUpdate> rows, std::optional<crdt::Dot> name);
  VoteCall CallForVote(Moment now);

  void RunOrQueue(Moment now);
  void Run(Moment now);
  // True if the order has ended, because an earlier run of it was written.
  bool EndIfWritten(std::uint64_t id, PendingOrder& pending);
  // Returns false if the order has to wait, and else leaves its outcome with it.
  bool RunOnce(Moment now, BatchRun& run, PendingOrder& pending);
  void EndRun(Moment now, std::vector<crdt::RowUpdate> rows);
  void AllowTimeForRows(Moment now);
  // These two apply the rows. The first answers at once, and the second once a majority has them.
  void Announce();
  void Write(Moment now);
  // Applies and drops the rows of the batch. Returns false if one could not be applied.
  bool Apply(bool waits_for_sync);
  bool SyncsRows() const;
  void Answer();

  void OnOutbid(Moment now, OrderBallot promised);
  void PutBatchBack();
  // Ends the ballot, and puts the orders of the batch back.
  void Resign(Reason reason);
  void FailAll(BatchStatus status);

  SequencerContext& context_;
  const crdt::PartitionKey partition_;
  Phase phase_ = Phase::kIdle;
  std::deque<std::uint64_t> waiting_;
  std::size_t closed_ = 0;            // So many of the waiting orders came before the barrier.
  std::vector<std::uint64_t> batch_;  // These orders have run, and wait for the batch to succeed.
  std::vector<std::uint64_t> postponed_;  // These wait until a large key has been counted.
  Instant slow_until_{};
  Instant resume_at_ = kNever;
  ParkedWork<std::uint64_t> parked_;  // These wait for the disk. The lanes are tokens.
  bool recovers_ = false;
  bool is_active_ = false;
  Instant patient_until_{};  // Then nobody waits for it any more.

  OrderBallot ballot_;
  bool leads_ = false;          // The takeover under this ballot is complete.
  bool has_caught_up_ = false;  // A barrier has followed it, so this copy has all decided rows.
  Reason reason_ = Reason::kStart;
  std::uint64_t number_ = 0;
  std::uint64_t highest_round_ = 0;  // that was heard of
  unsigned times_outbid_ = 0;  // It has had work, and answered none, since the first of these.
  Instant bid_at_{};           // Its last takeover began then.
  Instant wake_at_ = kNever;   // in the phases that ask nobody

  Quorums quorums_;
  std::optional<std::uint64_t> primary_in_;  // In this view, the node is a primary that serves.
  VoterRound round_;
  std::uint64_t round_id_ = 0;
  std::optional<BatchId> own_answer_in_;  // This node counts once that batch is durable.
  // These count the log's changes: when the round began, and the last one that a majority
  // confirmed.
  std::uint64_t asked_at_ = 0;
  std::uint64_t confirmed_at_ = 0;
  unsigned earlier_votes_met_ = 0;             // by the barrier
  std::map<NodeId, crdt::SeenVector> wanted_;  // by the barrier
  PartitionVote highest_;                      // of the promises
  std::map<std::uint16_t, SlotVote> slot_votes_;
  std::vector<crdt::RowUpdate> rows_;  // that are voted on, or written
  crdt::EncodedRows encoded_;          // These are the same, unless no other process gets them.
  std::optional<crdt::Dot> name_;      // of the vote
  crdt::Context decided_;
  Receipts receipts_;
  std::vector<CommandId> new_receipts_;  // The running batch has added these.
  std::optional<crdt::Dot> first_dot_;   // It has minted this one first.
  VoteCall offer_;                       // This node votes for it once a peer has.
  Instant speculates_from_ = Instant::min();
  std::uint64_t write_id_ = 0;
};

}  // namespace meridian::local
