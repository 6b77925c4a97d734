// This node's votes on what is written in order: promises and votes by slot, and what it answers to
// who proposes.
//
//     prepare 7 ──> promised 7                   its rows of the keys that are asked about
//     accept 7  ──> accepted 7, rows, open
//     done 7    ──> accepted 7                   nothing but two numbers are left
//     prepare 6 ──> refused
//
// One row of the column `meta` a slot, which is written again and again: at most 16,384 for each
// placement. All are in memory as well; rows of proposals are only while those are open. A vote
// that stays open too long is an orphan: whoever proposed it is gone, and this node ends it.
//
// A node whose disk was lost has forgotten what it promised. It has no vote in its partitions until
// it has learned the votes of others (vote_learner.h).

#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "base/turn.h"
#include "local/messages/order_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

class SlotVoter {
 public:
  // All of these must outlive this object.
  SlotVoter(const topology::Ring& ring, Turn& turn, Replica& replica)
      : ring_(ring), turn_(turn), replica_(replica) {}

  // Reads the votes that this node has stored. Call this once, before anything else.
  void Load(Moment now);

  // What to answer, once all that was written so far is durable. Nothing when there is nothing to
  // say: this node has no vote, cannot read its rows, or is told something.
  std::optional<OrderCall> Answer(Moment now, const OrderCall& call);

  // Whether this node's vote counts for the partition.
  bool MayVote(crdt::PartitionKey partition) const;
  crdt::PartitionKey PartitionOf(OrderSlot slot) const {
    return ring_.PartitionOfToken(slot.placement, slot.token());
  }

  // For the vote that replaces those of a partition's slots (partition_voter.h).
  std::vector<SlotVote> VotesOf(crdt::PartitionKey partition) const;
  void EraseVotes(crdt::PartitionKey partition);
  OrderSlot FirstSlotOf(crdt::PartitionKey partition) const;

  // Erases the votes of placements that this region has given up: open ones hold rows.
  void EraseReleased();

  // This disk has forgotten votes of the partition. Survives restarts.
  void LoseVotes(crdt::PartitionKey partition);
  bool HasLostVotes(crdt::PartitionKey partition) const { return lost_.contains(partition); }
  void RegainVotes(crdt::PartitionKey partition);
  // What another voter has promised and voted for binds this one, too.
  void Learn(PlacementId placement, const SlotVote& vote);

  // The highest round that this node has promised for the slot.
  std::uint64_t PromisedRound(OrderSlot slot) const {
    const auto vote = votes_.find(slot);
    return vote == votes_.end() ? 0 : vote->second.promised.round;
  }

  // Slots with a vote that has been open for so long at least, and may be ended here.
  std::vector<OrderSlot> OpenSince(Instant before) const;
  std::size_t slots() const { return votes_.size(); }
  std::size_t open() const { return open_since_.size(); }

 private:
  std::optional<OrderCall> OnPrepare(const OrderCall& call);
  // Adds the rows; false when one cannot be read.
  bool Fill(std::vector<OrderRange>& ranges);
  OrderCall OnAccept(Moment now, const OrderCall& call);
  // What had this ballot is written at a majority, and so is all that was decided before.
  void MarkWritten(OrderSlot slot, OrderBallot ballot);
  OrderCall PageFrom(const OrderCall& call) const;
  SlotVote& VoteOf(OrderSlot slot);
  void Store(OrderSlot slot, const SlotVote& vote);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  std::map<OrderSlot, SlotVote> votes_;
  std::map<OrderSlot, Instant> open_since_;
  std::set<crdt::PartitionKey> lost_;
};

}  // namespace meridian::local
