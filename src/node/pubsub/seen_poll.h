// Asks the primaries of some partitions about their seen vectors, and gathers the answers.
//
// Any two majorities meet. So the union of one majority's answers has every acknowledged write, and
// a read sees the dots that one majority holds.

#pragma once

#include <cstdint>
#include <map>

#include "local/membership/liveness.h"
#include "local/messages/notice_messages.h"
#include "local/replica/replica.h"

namespace meridian::node {

using DotsByPartition = std::map<crdt::PartitionKey, crdt::SeenVector>;

void AnswerSeenQuestion(local::Replica& replica, ProcessId from,
                        const local::SeenQuestion& question);

class SeenPoll {
 public:
  // Both must outlive this object. `start` differs at each start of the process.
  SeenPoll(local::Replica& replica, const local::Liveness& liveness, local::SeenKind kind,
           std::uint64_t start)
      : replica_(replica), liveness_(liveness), kind_(kind), id_(start) {}

  // This node's own copy answers at once.
  void Ask(const DotsByPartition& partitions);
  // Returns false if it answers another poll.
  bool OnAnswer(NodeId from, const local::SeenAnswer& answer);
  // Forgets the answers, including those that are on their way.
  void Reset();

  bool HasMajority(crdt::PartitionKey partition) const;
  // Whether enough of its primaries are up.
  bool MayGetMajority(crdt::PartitionKey partition) const;
  crdt::SeenVector Union(crdt::PartitionKey partition) const;
  // Whether a majority has answered with all of these dots.
  bool IsHeld(crdt::PartitionKey partition, const crdt::SeenVector& dots) const;

 private:
  std::size_t MajorityOf(crdt::PartitionKey partition) const;
  bool IsUp(NodeId node) const;

  local::Replica& replica_;
  const local::Liveness& liveness_;
  const local::SeenKind kind_;
  std::uint64_t id_;
  std::map<crdt::PartitionKey, std::map<NodeId, crdt::SeenVector>> answers_;
};

}  // namespace meridian::node
