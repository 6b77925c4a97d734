// One question of a sequencer to the replicas of a partition, until a majority has answered.
//
//     round.Begin(now, voters, message, kFew)    asks only as many peers as a majority needs
//     round.Repeat(now)                          they are slow: asks all that have not answered
//     round.Record(node)                         true once a majority has
//
// The peers that have answered last, in any partition, are asked first. So a dead or slow one costs
// one delay, and the rounds of one turn share their messages and their peers' syncs.

#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "base/turn.h"
#include "local/messages/message.h"
#include "local/ordered/majorities.h"

namespace meridian::local {

class VoterRound {
 public:
  enum class Audience : std::uint8_t { kFew, kAll };

  // All of these must outlive this object. The rounds of a node share `quick_peers`, of which the
  // first has answered last.
  VoterRound(const topology::Ring& ring, Turn& turn, std::vector<NodeId>& quick_peers)
      : ring_(ring), turn_(turn), quick_peers_(quick_peers) {}

  // This node is not asked. The caller records its answer. `backlog` counts the commands that all
  // sequencers of this node have under way.
  void Begin(Instant now, const Majorities& quorum, Bytes message, Audience audience,
             std::size_t backlog);
  void Repeat(Instant now);
  // An answer is on its way in parts, so there is no need to ask again yet.
  void Postpone(Instant now) { repeat_at_ = now + patience_; }
  bool Record(NodeId from);
  // Returns true once every peer that was asked has declined. Requires that none has agreed.
  bool RecordDecline(NodeId from);
  // Whether the peers that have answered lately make a majority with this node.
  bool HasQuickMajority(const Majorities& quorum) const;

  bool has_decline() const { return !declined_.empty(); }
  Instant repeat_at() const { return repeat_at_; }

 private:
  // Whether a peer is awaited, and not only this node's own sync.
  bool IsNeeded() const;

  const topology::Ring& ring_;
  Turn& turn_;
  std::vector<NodeId>& quick_peers_;
  Majorities quorum_;
  Bytes message_;
  std::size_t peers_asked_ = 0;
  std::set<NodeId> declined_;
  Duration patience_{};
  Instant repeat_at_ = kNever;
};

// A partition with one replica sends nothing.
template <class Body>
Bytes PackFor(const Majorities& audience, NodeId self, const Body& body) {
  return audience.WaitsOnlyFor(self) ? Bytes() : Pack(body);
}

}  // namespace meridian::local
