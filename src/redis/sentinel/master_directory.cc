#include "redis/sentinel/master_directory.h"

#include <algorithm>
#include <utility>

namespace meridian::redis {
namespace {

// Nodes that return within this time of each other, as at a cold start, need not settle first.
constexpr std::uint64_t kReturnsTogetherMs = 10'000;
// By then its peers have given it up.
constexpr Duration kFrozenAfter = std::chrono::seconds(4);
// A round of probes begins and is answered within this time.
constexpr Duration kHearsPeersWithin = std::chrono::seconds(2);
// Another sentinel may name a node so much earlier or later than this one does.
constexpr Duration kSentinelsAgreeWithin = std::chrono::seconds(4);

}  // namespace

void MasterDirectory::SetSystem(std::vector<DirectoryRegion> regions, std::string self) {
  regions_ = std::move(regions);
  self_ = std::move(self);
  auto peers = std::exchange(peers_, {});
  auto names = std::exchange(names_, {});
  const auto add = [&](const std::string& text, std::size_t region, std::size_t place) {
    Name& name = names_[text] = names[text];
    name.region = region;
    name.place = place;
  };
  for (std::size_t region = 0; region < regions_.size(); ++region) {
    for (std::size_t place = 0; place < regions_[region].nodes.size(); ++place) {
      const std::string& node = regions_[region].nodes[place];
      (peers_[node] = peers[node]).region = region;
      add(node, region, place);
    }
    add(regions_[region].name, region, 0);
  }
}

void MasterDirectory::OnReport(const std::string& node, std::optional<NodeStanding> standing) {
  const auto found = peers_.find(node);
  if (found == peers_.end()) return;
  Peer& peer = found->second;
  has_first_report_ |= !peer.standing;
  peer.misses = standing ? 0 : peer.misses + 1;
  if (standing) peer.standing = standing;
  if (peer.misses >= kMissesOfADeath) peer.standing = NodeStanding{{.is_unable = true}};
}

// A fault that has moved nobody is no reason to move anybody afterwards.
void MasterDirectory::JudgeSelf(Moment now, Handicap own) {
  const bool was_frozen = std::exchange(decided_at_, now.monotonic) < now.monotonic - kFrozenAfter;
  if (was_frozen && peers_.size() > 1) {
    listens_until_ = now.monotonic + kHearsPeersWithin;
    has_first_report_ = true;
  }
  if (own < displaced_by_ || was_frozen) {
    displaced_by_ = {};
    returned_at_ = now.monotonic;
    own_.returned_ms = EpochMilliseconds(now.wall);
  }
  const auto name = names_.find(self_);
  if (name != names_.end() && name->second.master != self_) displaced_by_ = own;
  own_.handicap = own;
  own_.is_settled = returned_at_ <= now.monotonic - kSettlesAfter;
}

// Nobody is asked until the first client comes, and that one needs an answer at once. So a node
// that has never been heard is presumed to share what a region, or the whole system, usually
// shares.
NodeStanding MasterDirectory::StandingOf(const std::string& node, const Peer& peer) const {
  NodeStanding standing{own_.handicap, true, UINT64_MAX};
  const auto self = peers_.find(self_);
  if (node == self_) {
    standing = own_;
  } else if (peer.standing) {
    standing = *peer.standing;
  } else if (self != peers_.end() && self->second.region == peer.region) {
    standing.handicap.is_unable = false;
  } else {
    // At a cold start no region invites clients yet, and one that was sent abroad would stay there.
    const bool is_starting =
        !own_.is_settled && self != peers_.end() && !regions_[self->second.region].is_drained;
    standing.handicap = {.is_unable = own_.handicap.is_isolated,
                         .is_uninvited = own_.handicap.is_uninvited && is_starting,
                         .lacks_home = own_.handicap.lacks_home};
  }
  standing.handicap.is_uninvited |= regions_[peer.region].is_drained;
  return standing;
}

std::set<std::string> MasterDirectory::EligibleNodes() const {
  std::pair<Handicap, std::uint64_t> best{{.is_unable = true}, 0};
  for (const auto& [node, peer] : peers_) {
    const NodeStanding standing = StandingOf(node, peer);
    best = std::min(best, {standing.handicap, standing.returned_ms});
  }
  std::set<std::string> eligible;
  for (const auto& [node, peer] : peers_) {
    const NodeStanding standing = StandingOf(node, peer);
    if (standing.handicap.is_unable || standing.handicap != best.first) continue;
    if (standing.is_settled || standing.returned_ms - best.second <= kReturnsTogetherMs)
      eligible.insert(node);
  }
  return eligible;
}

std::string MasterDirectory::FirstFor(const Name& name,
                                      const std::set<std::string>& eligible) const {
  for (const std::size_t region : regions_[name.region].order) {
    const std::vector<std::string>& nodes = regions_[region].nodes;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const std::string& node = nodes[(name.place + i) % nodes.size()];
      if (eligible.contains(node)) return node;
    }
  }
  return {};
}

bool MasterDirectory::IsLeftAtOnce(const std::string& node) const {
  const auto peer = peers_.find(node);
  if (peer == peers_.end() || regions_[peer->second.region].is_drained) return true;
  return node != self_ && (!peer->second.standing || peer->second.misses >= kMissesOfADeath);
}

// A client that is sent away before all sentinels agree could come straight back, and then stay.
void MasterDirectory::Move(Instant now, const std::string& text, const std::string& to,
                           Changes& changes) {
  Name& name = names_.at(text);
  if (std::exchange(name.master, to) == self_) {
    sends_away_at_ = now + kSentinelsAgreeWithin;
    sends_away_since_ = std::min(sends_away_since_, name.moved_at - kSentinelsAgreeWithin);
  }
  name.moved_at = now;
  name.beaten_since = kNever;
  if (to.empty()) return;
  const std::string from = std::exchange(name.last_master, to);
  if (!from.empty() && from != to) changes.switches.push_back({text, from, to});
}

MasterDirectory::Changes MasterDirectory::Decide(Moment now, Handicap own) {
  JudgeSelf(now, own);
  if (now.monotonic < listens_until_) return {};
  const std::set<std::string> eligible = EligibleNodes();
  const bool has_guessed = std::exchange(has_first_report_, false);
  // A hasty move must not pass over a node for a fault too brief to have cost it its own name.
  std::set<std::string> tolerated = eligible;
  for (const auto& [node, peer] : peers_) {
    if (names_.at(node).master == node && !IsLeftAtOnce(node) &&
        !StandingOf(node, peer).handicap.is_unable)
      tolerated.insert(node);
  }
  Changes changes;
  for (auto& [text, name] : names_) {
    const std::string best = FirstFor(name, eligible);
    const bool is_beaten = best != name.master;
    if (HasHeld(is_beaten, now.monotonic, name.beaten_since) || (is_beaten && has_guessed)) {
      Move(now.monotonic, text, best, changes);
    } else if (is_beaten && IsLeftAtOnce(name.master)) {
      const std::string next = FirstFor(name, tolerated);
      const Instant doubted_since = next == best ? kNever : names_.at(next).beaten_since;
      Move(now.monotonic, text, next, changes);
      name.beaten_since = doubted_since;
    }
  }
  if (now.monotonic >= sends_away_at_) {
    sends_away_at_ = kNever;
    changes.sends_away_since = std::exchange(sends_away_since_, kNever);
  }
  return changes;
}

std::map<std::string, std::string> MasterDirectory::Masters() const {
  std::map<std::string, std::string> masters;
  const bool is_stale = decided_at_ < listens_until_;
  for (const auto& [text, name] : names_) masters[text] = is_stale ? "" : name.master;
  return masters;
}

// A node that has only just returned lacks its name too, but serves whoever is sent to it.
bool MasterDirectory::IsDisplaced() const {
  const auto name = names_.find(self_);
  if (name == names_.end()) return true;
  const auto master = peers_.find(name->second.master);
  return master == peers_.end() || StandingOf(master->first, master->second).handicap <
                                       StandingOf(self_, peers_.at(self_)).handicap;
}

std::set<std::string> MasterDirectory::NodesToWatch() const {
  std::set<std::string> nodes;
  for (const DirectoryRegion& region : regions_) nodes.insert(names_.at(region.name).master);
  for (const auto& [node, peer] : peers_) {
    const bool is_steady = peer.standing && peer.standing->is_settled && peer.misses == 0 &&
                           peer.standing->handicap <= own_.handicap;
    // The rest of a region often goes with the first of its nodes.
    if (!is_steady && node != self_)
      nodes.insert(regions_[peer.region].nodes.begin(), regions_[peer.region].nodes.end());
  }
  return nodes;
}

}  // namespace meridian::redis
