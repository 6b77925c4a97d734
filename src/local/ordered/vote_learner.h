// Brings a node the votes that others have cast, where its own do not say enough.
//
//     its disk was lost              asks the other voters, and has no vote until it has learned
//     a partition moves              every primary of the new layout asks those of the former one,
//                                    once nobody votes by the former layout alone; the change is
//                                    complete when enough have learned (membership/view_change.h)
//
// For a move, "enough" of a group of N are N - majority + 1: every majority has one of them. A
// voter whose disk was lost votes again only once it has heard all others, because any of them may
// still count on a promise that was lost. A change does not wait for that.
//
// The votes by slot come a page at a time, and then the vote for the whole partition, which
// replaces them. What is not answered is asked for again. Nothing of this is kept over a restart
// but that votes were lost: what was learned before is on disk, and is learned once more.

#pragma once

#include <map>
#include <set>

#include "local/ordered/majorities.h"
#include "local/ordered/partition_voter.h"
#include "local/ordered/slot_voter.h"
#include "local/part.h"

namespace meridian::local {

class VoteLearner final : public Part {
 public:
  // All of these must outlive this object.
  VoteLearner(const topology::Ring& ring, Turn& turn, Replica& replica, SlotVoter& voter,
              PartitionVoter& partition_voter)
      : ring_(ring),
        turn_(turn),
        replica_(replica),
        voter_(voter),
        partition_voter_(partition_voter) {}

  // Works out what is to be learned. Call this once the node has begun, and after each new view.
  void Follow(Moment now);
  void FollowView(Moment now) override {
    if (replica_.minter().HasBegun()) Follow(now);
  }
  void OnVotes(NodeId from, const OrderCall& call);
  void OnTold(Moment now, NodeId from, VoteCall call);
  void Tick(Moment now) override;
  Instant NextDeadline() const override { return targets_.empty() ? kNever : next_; }
  void Describe(Moment now, api::Report& report) const override;

  bool HasLostVotes(crdt::PartitionKey partition) const { return voter_.HasLostVotes(partition); }
  // Whether this node knows all that a change requires it to know.
  bool HasLearned() const;

 private:
  struct Target {
    bool is_lost = false;
    Majorities voters;
    std::map<NodeId, std::uint16_t> next;  // the slot of its next page; kCount after the last
    std::set<NodeId> told;                 // who has told everything
  };
  void Ask(crdt::PartitionKey partition, const Target& target, NodeId node);
  bool KnowsVotes(const Target& target) const;
  bool IsEnough(const Target& target) const;
  void OnAllTold(Moment now, crdt::PartitionKey partition, NodeId from);
  void EndIfEnough(crdt::PartitionKey partition);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  SlotVoter& voter_;
  PartitionVoter& partition_voter_;
  std::map<crdt::PartitionKey, Target> targets_;
  std::uint64_t questions_ = 0;  // names those of this round of learning
  crdt::PartitionKey last_asked_{};
  Instant next_{};
};

}  // namespace meridian::local
