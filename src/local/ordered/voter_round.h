// One question of a sequencer to the replicas of a partition, until a majority has answered.
//
//     round.Begin(now, voters, message, kFew)    asks only as many peers as a majority needs
//     round.Repeat(now)                          they are slow: asks all that have not answered
//     round.Record(node)                         true once a majority has
//
// The peers that answered the last round are asked first in the next, so a dead or slow one costs
// one delay.

#pragma once

#include <cstdint>
#include <vector>

#include "base/turn.h"
#include "local/ordered/majorities.h"

namespace meridian::local {

class VoterRound {
 public:
  enum class Audience : std::uint8_t { kFew, kAll };

  // Both must outlive this object.
  VoterRound(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // This node is not asked. The caller records its answer.
  void Begin(Instant now, const Majorities& quorum, Bytes message, Audience audience);
  void Repeat(Instant now);
  // An answer is on its way in parts, so there is no need to ask again yet.
  void Postpone(Instant now) { repeat_at_ = now + patience_; }
  bool Record(NodeId from);

  Instant repeat_at() const { return repeat_at_; }

 private:
  const topology::Ring& ring_;
  Turn& turn_;
  Majorities quorum_;
  Bytes message_;
  std::vector<NodeId> answered_;
  std::vector<NodeId> quickest_;  // The peers that completed the last majority.
  Duration patience_{};
  Instant repeat_at_ = kNever;
};

}  // namespace meridian::local
