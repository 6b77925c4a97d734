// What this node believes of its peers right now: whether they are alive, and how healthy.
//
// Written by the failure detector, read by whoever chooses nodes: the coordinators, hand-over,
// catch-up. This is an opinion, never a fact: it may decide which nodes are asked first, but no
// rule of safety may rest on it. A peer that nobody has mentioned yet counts as alive, so a ring
// that starts is usable at once.

#pragma once

#include <map>

#include "base/health.h"
#include "base/ids.h"
#include "local/messages/liveness_messages.h"

namespace meridian::local {

class Liveness {
 public:
  void Set(NodeId node, PeerState state) { states_[node] = state; }
  void SetIncarnation(NodeId node, std::uint32_t incarnation) { incarnations_[node] = incarnation; }
  // This one is also called for this node itself.
  void SetHealth(NodeId node, const Health& health) {
    if (health == Health{}) {
      ailing_.erase(node);
    } else {
      ailing_[node] = health;
    }
  }
  // The node has left the ring. If it comes back, it starts with a clean record.
  void Forget(NodeId node) {
    states_.erase(node);
    incarnations_.erase(node);
    ailing_.erase(node);
  }
  PeerState StateOf(NodeId node) const {
    const auto found = states_.find(node);
    return found == states_.end() ? PeerState::kAlive : found->second;
  }
  // Worth sending to: a suspect still is, and may refute the suspicion by answering.
  bool IsUp(NodeId node) const { return StateOf(node) <= PeerState::kSuspect; }

  // Returns what the node has last said of itself.
  Health HealthOf(NodeId node) const {
    const auto found = ailing_.find(node);
    return found == ailing_.end() ? Health{} : found->second;
  }
  bool AreAllHealthy() const { return ailing_.empty(); }
  // Returns that of the node's last known start, or 0.
  std::uint32_t IncarnationOf(NodeId node) const {
    const auto found = incarnations_.find(node);
    return found == incarnations_.end() ? 0 : found->second;
  }

 private:
  std::map<NodeId, PeerState> states_;
  std::map<NodeId, std::uint32_t> incarnations_;
  std::map<NodeId, Health> ailing_;
};

}  // namespace meridian::local
