// What this node believes of its peers right now: alive, suspect, down or left.
//
// Written by the failure detector, read by whoever chooses nodes: the coordinators, hand-over,
// catch-up. This is an opinion, never a fact: it may decide which nodes are asked first, but no
// rule of safety may rest on it. A peer that nobody has mentioned yet counts as alive, so a ring
// that starts is usable at once.

#pragma once

#include <map>
#include <set>

#include "base/disk_room.h"
#include "base/ids.h"
#include "local/messages/liveness_messages.h"

namespace meridian::local {

class Liveness {
 public:
  void Set(NodeId node, PeerState state) { states_[node] = state; }
  void SetRoom(NodeId node, DiskRoom room) { rooms_[node] = room; }
  void SetIncarnation(NodeId node, std::uint32_t incarnation) { incarnations_[node] = incarnation; }
  // This one is also called for this node itself.
  void SetStarved(NodeId node, bool is_starved) {
    if (is_starved) {
      starved_.insert(node);
    } else {
      starved_.erase(node);
    }
  }
  // The node has left the ring. If it comes back, it starts with a clean record.
  void Forget(NodeId node) {
    states_.erase(node);
    rooms_.erase(node);
    incarnations_.erase(node);
    starved_.erase(node);
  }
  PeerState StateOf(NodeId node) const {
    const auto found = states_.find(node);
    return found == states_.end() ? PeerState::kAlive : found->second;
  }
  // Worth sending to: a suspect still is, and may refute the suspicion by answering.
  bool IsUp(NodeId node) const { return StateOf(node) <= PeerState::kSuspect; }

  // Whether the node takes new values: it last said that its disk has room.
  bool HasRoom(NodeId node) const {
    const auto found = rooms_.find(node);
    return found == rooms_.end() || found->second == DiskRoom::kPlenty;
  }
  bool IsStarved(NodeId node) const { return starved_.contains(node); }
  // Returns that of the node's last known start, or 0.
  std::uint32_t IncarnationOf(NodeId node) const {
    const auto found = incarnations_.find(node);
    return found == incarnations_.end() ? 0 : found->second;
  }

 private:
  std::map<NodeId, PeerState> states_;
  std::map<NodeId, DiskRoom> rooms_;
  std::map<NodeId, std::uint32_t> incarnations_;
  std::set<NodeId> starved_;
};

}  // namespace meridian::local
