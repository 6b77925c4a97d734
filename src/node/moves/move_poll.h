// The rounds in which the mover of keys asks all nodes of all regions.
//
//     poll.Begin(now, term, placements);     each node is called until it reports no hindrance
//     poll.Take(now, report);                ... until poll.IsComplete()
//     poll.SetGoal();                        all writes that any node has seen of those placements
//     poll.Begin(...) ... poll.HasGoal()     every holder has seen them in this round

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "local/messages/key_move_messages.h"
#include "topology/ring.h"

namespace meridian::node {

class MovePoll {
 public:
  // It gets the number of earlier calls to that node in the round.
  using Send = std::function<void(Moment, local::KeyMoveCall, std::size_t repeats)>;

  // `ring` must outlive this object.
  MovePoll(const topology::Ring& ring, Send send) : ring_(ring), send_(std::move(send)) {}

  void Begin(Moment now, std::uint64_t term, std::vector<PlacementId> placements);
  void Stop() { awaited_.clear(); }
  // Returns whether the report counts. Its changed keys must then not be lost.
  bool Take(Moment now, const local::KeyMoveReport& report);
  void Tick(Moment now);
  Instant NextDeadline() const { return awaited_.empty() ? kNever : call_at_; }

  bool IsComplete() const { return awaited_.empty(); }
  // The next four are about a complete round.
  void SetGoal() { goal_ = seen_; }
  bool HasGoal() const { return behind_.empty(); }
  bool HasMoreKeys() const { return has_more_; }
  // The slowest node has answered a round within this time at best.
  Duration round_trip() const { return round_trip_; }

  void ClearGoal() { goal_.clear(); }
  // Names a node that the move waits for, and says why. It is empty if there is none.
  std::string Awaited() const;

 private:
  using Dots = std::map<crdt::PartitionKey, crdt::SeenVector>;

  const topology::Ring& ring_;
  const Send send_;
  local::KeyMoveCall call_;
  std::size_t repeats_ = 0;
  Instant began_{};
  Instant call_at_{};
  Duration round_trip_{};
  std::map<ProcessId, std::string> awaited_;  // Each has the hindrance that it has named.
  std::map<ProcessId, std::uint64_t> taken_;  // Each has the number of its last batch of keys.
  Dots seen_;
  Dots goal_;
  std::vector<ProcessId> behind_;
  bool has_more_ = false;
  std::string awaited_before_;  // This stands while nobody could have answered the round.
};

}  // namespace meridian::node
