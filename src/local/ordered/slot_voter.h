// The votes by slot that format 2 has left on this disk. No new ones are cast.
//
// An open vote holds rows that may have been decided, so it stays until the first takeover of its
// partition has written them (sequencer.h). Until then it also moves with its partition.
//
// A node whose disk was lost has forgotten what it promised. It has no vote in its partitions until
// it has learned the votes of others (vote_learner.h).

#pragma once

#include <map>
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

  // Answers a call of the kind kTellVotes, with votes of the slot's partition alone.
  OrderCall PageFrom(const OrderCall& call) const;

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

  // Slots with a vote that has been open for so long at least, and may be ended here.
  std::vector<OrderSlot> OpenSince(Instant before) const;
  std::size_t open() const { return open_since_.size(); }

 private:
  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  std::map<OrderSlot, SlotVote> votes_;
  std::map<OrderSlot, Instant> open_since_;
  std::set<crdt::PartitionKey> lost_;
};

}  // namespace meridian::local
