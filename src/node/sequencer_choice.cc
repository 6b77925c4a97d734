#include "node/sequencer_choice.h"

#include <algorithm>

#include "local/hints/stand_ins.h"

namespace meridian::node {

void SequencerChoice::Asked(Instant now, NodeId peer) {
  Instant& asked_at = peers_[peer].asked_at;
  asked_at = std::min(asked_at, now);
}

bool SequencerChoice::IsQuiet(Instant now, NodeId peer) const {
  const auto known = peers_.find(peer);
  return known == peers_.end() || known->second.heard_at <= now - kQuiet;
}

bool SequencerChoice::IsSilent(Instant now, NodeId peer) const {
  const auto known = peers_.find(peer);
  return known != peers_.end() && known->second.asked_at <= now - kSilent;
}

std::vector<NodeId> SequencerChoice::Candidates(Instant now,
                                                const topology::PreferenceList& list) const {
  std::vector<NodeId> nodes = local::HealthyOf(list, liveness_, self_).primaries;
  const auto rank = [&](NodeId node) {
    const bool has_room = node == self_ ? has_room_ : liveness_.HasRoom(node);
    return std::pair(IsSilent(now, node), !has_room);
  };
  if (!std::ranges::is_sorted(nodes, {}, rank)) std::ranges::stable_sort(nodes, {}, rank);
  return nodes;
}

}  // namespace meridian::node
