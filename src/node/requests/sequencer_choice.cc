#include "node/requests/sequencer_choice.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

// No command that has a chance of its answer takes longer.
constexpr Duration kExcusedSilenceMost = std::chrono::seconds(4);
// A peer that still answers so long after its return is not running its lost command again.
constexpr Duration kRunsAgainWithin = std::chrono::milliseconds(500);
constexpr Duration kLinkIsDoubtedAfter = std::chrono::milliseconds(500);
constexpr Duration kBetweenProbesOfALink = std::chrono::milliseconds(200);
constexpr int kLostProbesOfABrokenLink = 8;

}  // namespace

void SequencerChoice::Heard(Instant now, NodeId peer) {
  Peer& known = peers_[peer];
  const Duration silence = now - std::min(now, std::exchange(known.asked_at, kNever));
  known.heard_at = now;
  if (silence >= kSilent && silence <= kExcusedSilenceMost) {
    known.excused_at = now;
    known.excused_until = now + 2 * silence;
  } else if (known.excused_at <= now - kRunsAgainWithin) {
    known.excused_until = Instant::min();
  }
}

void SequencerChoice::OnStarted(NodeId peer) {
  Peer& known = peers_[peer];
  known.excused_until = known.starting_until = Instant::min();
  Answered(peer);
}

void SequencerChoice::Asked(Instant now, NodeId peer) {
  Peer& known = peers_[peer];
  known.asked_at = std::min(known.asked_at, now);
  if (known.probes_link_at == kNever) known.probes_link_at = now + kLinkIsDoubtedAfter;
}

void SequencerChoice::Answered(NodeId peer) {
  Peer& known = peers_[peer];
  known.probes_link_at = kNever;
  known.lost_probes = 0;
}

// A quiet peer is probed anyway, and may be running a long command.
bool SequencerChoice::TakeProbeOfLink(Instant now, NodeId peer) {
  Peer& known = peers_[peer];
  if (now < known.probes_link_at || (IsQuiet(now, peer) && !IsUnreachable(peer))) return false;
  known.probes_link_at = now + kBetweenProbesOfALink;
  known.lost_probes = std::min(known.lost_probes + 1, kLostProbesOfABrokenLink);
  return true;
}

bool SequencerChoice::IsUnreachable(NodeId peer) const {
  const auto known = peers_.find(peer);
  return known != peers_.end() && known->second.lost_probes == kLostProbesOfABrokenLink;
}

bool SequencerChoice::IsQuiet(Instant now, NodeId peer) const {
  const auto known = peers_.find(peer);
  return known == peers_.end() || known->second.heard_at <= now - kQuiet;
}

bool SequencerChoice::IsSilent(Instant now, NodeId peer, Duration extra) const {
  const auto known = peers_.find(peer);
  if (known == peers_.end()) return false;
  const Peer& one = known->second;
  const bool is_overdue = one.asked_at <= now - kSilent - extra;
  const bool is_unreachable = one.lost_probes == kLostProbesOfABrokenLink && extra < kSilent;
  return now < one.starting_until || is_unreachable || (is_overdue && one.excused_until <= now);
}

std::pair<bool, Fitness> SequencerChoice::RankOf(Instant now, NodeId node) const {
  const Fitness told = liveness_.HealthOf(node).fitness();
  const bool is_suspect = liveness_.StateOf(node) != local::PeerState::kAlive;
  return {IsSilent(now, node), is_suspect ? std::max(told, Fitness::kSlow) : told};
}

std::vector<NodeId> SequencerChoice::Candidates(Instant now,
                                                const topology::PreferenceList& list) const {
  std::vector<NodeId> nodes = list.Primaries();
  std::erase_if(nodes, [this](NodeId node) { return !IsUp(node); });
  const auto rank = [&](NodeId node) { return RankOf(now, node); };
  if (!std::ranges::is_sorted(nodes, {}, rank)) std::ranges::stable_sort(nodes, {}, rank);
  return nodes;
}

}  // namespace meridian::node
