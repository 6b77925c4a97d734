// A node's part in putting writes in order: its votes, and a sequencer for each partition in which
// it is asked to run something.
//
//     ordering.Run(now, order);
//     ordering.Advance(now);       at the end of the turn, so that its orders share batches
//     ordering.VisitOutcomes(answer);

#pragma once

#include <vector>

#include "base/timer_queue.h"
#include "crdt/partition_map.h"
#include "local/coordinator/put_coordinator.h"
#include "local/membership/liveness.h"
#include "local/ordered/sequencer.h"
#include "local/ordered/vote_learner.h"
#include "local/part.h"

namespace meridian::local {

class Ordering final : public Part {
 public:
  // All of these must outlive this object.
  Ordering(const topology::Ring& ring, Turn& turn, Log& log, Replica& replica,
           const Liveness& liveness, OrderingOptions options);

  // Reads the stored votes. Call this once, before anything else.
  void Load(Moment now);
  // This disk has forgotten the partition's votes. The learner brings them back.
  void LoseVotes(crdt::PartitionKey partition) { slot_voter_.LoseVotes(partition); }
  VoteLearner& learner() { return learner_; }
  const PartitionVoter& voter() const { return voter_; }

  // Requires keys of one slot, which this region holds.
  void Run(Moment now, BatchOrder&& order);
  void Advance(Moment now);
  // Visits the outcome of each order that has ended, once. The visitor may run further orders.
  template <class Visit>
  void VisitOutcomes(const Visit& visit) {
    for (std::size_t next = 0; next != context_.ended.size(); ++next) {
      IdTable<PendingOrder>::Node ended = std::move(context_.ended[next]);
      visit(IdTable<PendingOrder>::RecordOf(ended).outcome);
      context_.orders.Recycle(std::move(ended));
    }
    context_.ended.clear();
  }
  Minter& minter() { return replica_.minter(); }
  // The rows minted since the last call that other regions hold, too.
  std::vector<PutCoordinator::Minted> TakeMinted() { return std::exchange(context_.minted, {}); }

  void OnCall(Moment now, ProcessId from, const OrderCall& call);
  void OnCall(Moment now, ProcessId from, VoteCall call);
  void OnCall(Moment now, ProcessId from, BarrierCall call);
  void OnDecided(const Decided& notice);
  // Makes the reads that OnCall will make.
  void Rehearse(const VoteCall& call) { voter_.Rehearse(call); }
  // Returns what this replica adds to a command that it forwards, if that can be of use.
  std::optional<ReplicaReport> ReportOn(Moment now, crdt::PartitionKey partition,
                                        std::uint16_t slot);
  // Returns false if this node does not lead the partition.
  bool OnReceiptAck(const ReceiptAck& ack);
  // False if the rows were not sent from here.
  bool OnReplicateAck(NodeId from, std::uint64_t id);
  void OnDurable(Moment now, BatchId up_to) override;
  // Fails the orders that wait for the disk, in the partitions that pass the test.
  void GiveUpParked(const std::function<bool(crdt::PartitionKey)>& has_fitter_replica);
  void FollowView(Moment now) override;
  void OnPrefetched(Moment now, const std::vector<std::uint64_t>& ids) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;
  // Whether the partition's replicas may still be occupied with a large batch of this node.
  bool IsSlowed(Instant now, crdt::PartitionKey partition) const {
    const Sequencer* const own = sequencers_.Find(partition);
    return own != nullptr && now < own->slow_until();
  }
  // Whether this node is still finding out what became of a batch in a partition that it has lost.
  bool IsHandingOver() const;
  std::uint64_t takeovers() const { return context_.takeovers; }

 private:
  void AnswerAsVoter(Moment now, ProcessId from, VoteCall call);
  Sequencer& SequencerOf(crdt::PartitionKey partition);
  Sequencer& Activate(Sequencer& sequencer);
  // Returns null unless the partition has an active sequencer.
  Sequencer* FindActive(crdt::PartitionKey partition);
  bool HasVotesToWatch() const;
  void LookAtVotes(Moment now);
  void Recover(Moment now, crdt::PartitionKey partition);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  const Liveness& liveness_;
  const OrderingOptions options_;
  SlotVoter slot_voter_{ring_, turn_, replica_};
  PartitionVoter voter_{ring_, turn_, replica_, slot_voter_};
  VoteLearner learner_{ring_, turn_, replica_, slot_voter_, voter_};
  SequencerContext context_;
  crdt::PartitionMap<Sequencer> sequencers_;
  std::vector<Sequencer*> active_;  // These are not idle.
  std::uint64_t last_id_ = 0;
  TimerQueue deadlines_;  // of orders
  Instant next_look_{};
};

}  // namespace meridian::local
