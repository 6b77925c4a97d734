// This node's promises and votes for the sequencers of its partitions, and its answers to them.
//
//     prepare 7      ->  promised 7, and the last vote
//     accept 7.3     ->  voted for batch 3 of ballot 7, with its rows
//     accept 6.9     ->  refused
//     offer 7.4      ->  declined, because the batch has not seen a write that this copy has
//
// Each partition has one row in the column `meta`. A vote keeps its rows until another replaces it
// or the stable cut covers them, because a later sequencer may have to write them again.
// Large rows are kept only on the disk, once they are durable there.
//
// A vote with a name may have been answered to clients before its rows are in any copy. So a voter
// that replaces it first applies it, if the next vote says that it has won. The majority that has
// voted for a batch therefore holds it for good, as a vote or as rows.
//
// The first vote for a partition outranks the votes by slot of format 2, and erases them.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "crdt/partition_map.h"
#include "local/messages/sequencer_messages.h"
#include "local/ordered/slot_reports.h"
#include "local/ordered/slot_voter.h"

namespace meridian::local {

class PartitionVoter {
 public:
  // All of these must outlive this object.
  PartitionVoter(const topology::Ring& ring, Turn& turn, Replica& replica, SlotVoter& slots)
      : ring_(ring), turn_(turn), replica_(replica), slots_(slots) {}

  // Reads the stored votes. Call this once, before anything else.
  void Load(Moment now);

  bool MayVote(crdt::PartitionKey partition) const { return slots_.MayVote(partition); }
  bool HasVoted(crdt::PartitionKey partition) const;
  OrderBallot Promised(crdt::PartitionKey partition) const;
  // Returns the actors of all ballots and dots that are kept here, with repeats.
  std::vector<Actor> Actors() const;
  // Whether the last vote, or an offer of this node since, has a mark that deletes this version of
  // the key's map.
  bool HasVotedToMark(const crdt::RowKey& key, const crdt::Dot& dot) const;
  void NoteOwnOffer(const VoteCall& offer);

  // Both return nothing if this node has no vote.
  std::optional<VoteCall> Answer(Moment now, VoteCall call);
  std::optional<BarrierCall> Answer(Moment now, const BarrierCall& call);
  std::optional<ReplicaReport> ReportOn(Moment now, crdt::PartitionKey partition,
                                        std::uint16_t slot);
  // Makes the reads that answering the call will make.
  void Rehearse(const VoteCall& call);
  // Whether the answer to `call` waits for a sync. A vote on rows that their namespaces do not
  // sync is not synced either.
  bool NeedsSync(const VoteCall& call) const;

  // What another voter has promised and voted for binds this one, too.
  void Learn(Moment now, crdt::PartitionKey partition, PartitionVote told);

  void OnDurable(BatchId up_to);

  // The partitions with a vote from before that instant whose rows have not arrived here.
  std::vector<crdt::PartitionKey> UnappliedSince(Instant before) const;
  // Drops the rows that every replica holds, and the votes of partitions that have left.
  void Collect();
  // It rises with each promise or vote that is written.
  std::uint64_t changes() const { return changes_; }
  bool empty() const { return records_.empty() && slots_.open() == 0; }

 private:
  // How this start has judged a sequencer's latest offer.
  struct Verdict {
    std::pair<OrderBallot, std::uint64_t> vote{};
    bool has_passed = false;
  };
  struct Record {
    PartitionVote vote;
    crdt::SeenVector dots;  // of its rows
    Instant cast_at;
    std::map<crdt::RowKey, crdt::SeenVector> marks;  // These are keyed by their header.
    bool has_rows_on_disk = false;                   // `vote` lacks them then.
    BatchId stored_in{};
    std::map<NodeId, Verdict> verdicts{};
  };

  bool Declines(Moment now, Record& record, const VoteCall& offer);
  void Cast(Moment now, crdt::PartitionKey partition, Record& record, PartitionVote vote);
  // Whether the record's vote is open, and `next` says that it has won.
  bool MustApply(crdt::PartitionKey partition, const Record& record,
                 const PartitionVote& next) const;
  void Index(Moment now, crdt::PartitionKey partition, Record& record);
  void Store(crdt::PartitionKey partition, Record& record);
  static void ShedRows(Record& record);
  PartitionVote WholeVote(crdt::PartitionKey partition, const Record& record) const;

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  SlotVoter& slots_;
  SlotReports reports_{replica_.log()};
  crdt::PartitionMap<Record> records_;
  std::deque<std::pair<BatchId, crdt::PartitionKey>> large_votes_;  // These are not durable yet.
  std::uint64_t changes_ = 0;
};

}  // namespace meridian::local
