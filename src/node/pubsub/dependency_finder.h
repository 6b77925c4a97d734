// Finds the dots of the writes that a connection has made before a message, at the message's
// origin.
//
// Writes pay nothing for this: the connection names only their partitions, and a majority of each
// is asked for all that this region has written there. One round serves all messages that wait, and
// they leave in their order.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "api/command.h"
#include "node/pubsub/seen_poll.h"

namespace meridian::node {

class DependencyFinder {
 public:
  struct Outgoing {
    RequestTag tag{};
    api::Broadcast broadcast{};  // It is empty if the dependencies are cumulative.
    PlacementId placement{};     // It is published to this one's regions, or with 0 only here.
    local::Dependencies dependencies{};
    // A partition without a majority has no dots. This is false if other regions hold such a one.
    bool is_complete = true;
  };

  // Both must outlive this object. `start` differs at each start of the process.
  DependencyFinder(local::Replica& replica, const local::Liveness& liveness, std::uint64_t start)
      : ring_(replica.ring()), poll_(replica, liveness, local::SeenKind::kOwnWrites, start) {}

  void Add(RequestTag tag, api::Broadcast broadcast, PlacementId placement);
  // Looks anew at all partitions that the placement's publications have named, or with 0 any
  // message, unless that is under way.
  void AddCumulative(PlacementId placement);
  bool OnAnswer(NodeId from, const local::SeenAnswer& answer) {
    return poll_.OnAnswer(from, answer);
  }
  void FollowView();
  // Asks what is due, and returns what may leave.
  std::vector<Outgoing> Advance(Instant now);
  Instant NextDeadline() const { return waiting_.empty() ? kNever : ask_at_; }
  std::size_t size() const { return waiting_.size(); }

 private:
  void BeginRound(Instant now);
  void EndRound(std::vector<Outgoing>& due);

  const topology::Ring& ring_;
  SeenPoll poll_;
  std::deque<Outgoing> waiting_;
  std::size_t in_round_ = 0;  // The round is for so many of the first.
  DotsByPartition unanswered_;
  Instant ask_at_{};
  Instant give_up_at_{};
  std::map<PlacementId, std::set<crdt::PartitionKey>> named_;
  std::set<PlacementId> cumulating_;
};

}  // namespace meridian::node
