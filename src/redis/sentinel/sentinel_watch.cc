#include "redis/sentinel/sentinel_watch.h"

#include <algorithm>
#include <utility>

namespace meridian::redis {
namespace {

constexpr std::size_t kProbedOfARegion = 3;
constexpr Duration kReportIsGoodFor = std::chrono::seconds(4);

}  // namespace

void SentinelWatch::SetSystem(std::vector<SentinelNode> nodes,
                              const std::vector<std::string>& homes, bool is_drained) {
  std::ranges::stable_sort(nodes, {}, &SentinelNode::vicinity);
  view_.nodes = std::move(nodes);
  is_drained_ = is_drained;
  std::erase_if(peers_, [&](const auto& peer) { return Find(peer.first) == nullptr; });
  std::erase_if(homes_,
                [&](const auto& home) { return std::ranges::count(homes, home.first) == 0; });
  for (const std::string& space : homes) homes_[space];
}

const SentinelNode* SentinelWatch::Find(std::string_view name) const {
  const auto found = std::ranges::find(view_.nodes, name, &SentinelNode::name);
  return found == view_.nodes.end() ? nullptr : &*found;
}

std::vector<std::string> SentinelWatch::TakeHomeProbes(Instant now) {
  std::vector<std::string> due;
  for (auto& [space, home] : homes_) {
    if (!is_used_ || home.is_asked || now < home.asked_at + kBetweenProbes) continue;
    home.is_asked = true;
    home.asked_at = now;
    due.push_back(space);
  }
  return due;
}

void SentinelWatch::OnHome(const std::string& space, bool has_answered) {
  const auto home = homes_.find(space);
  if (home == homes_.end()) return;
  home->second.is_asked = false;
  home->second.has_answered = has_answered;
}

Handicap SentinelWatch::OwnHandicap(Instant now) const {
  Handicap own = own_;
  own.lacks_home = std::ranges::any_of(homes_, [&](const auto& entry) {
    const Home& home = entry.second;
    return home.has_answered == false || (home.is_asked && now >= home.asked_at + kHomeSilence);
  });
  return own;
}

Handicap SentinelWatch::HandicapForOthers(Instant now) const {
  Handicap own = OwnHandicap(now);
  for (const auto& [space, home] : homes_) own.lacks_home |= !home.has_answered.has_value();
  return own;
}

// A round asks a few nodes of each region, and the next round the next few.
std::vector<std::string> SentinelWatch::TakePeerProbes(Instant now, bool has_subscribers,
                                                       std::string_view urgent,
                                                       const std::set<std::string>& watched) {
  const bool seeks = (is_used_ || is_drained_) && OwnHandicap(now) != Handicap{};
  const bool is_round =
      (seeks || has_subscribers || !watched.empty()) && now >= round_at_ + kBetweenProbes;
  if (is_round) round_at_ = now, ++rounds_;
  if (!is_round && urgent.empty()) return {};
  std::map<std::string_view, std::vector<const SentinelNode*>> regions;
  for (const SentinelNode& node : view_.nodes) {
    if (node.vicinity != Vicinity::kSelf) regions[node.region].push_back(&node);
  }
  std::vector<std::string> due;
  for (const auto& [region, nodes] : regions) {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const SentinelNode& node = *nodes[(rounds_ * kProbedOfARegion + i) % nodes.size()];
      Peer& peer = peers_[node.name];
      const bool is_wanted = i < kProbedOfARegion || view_.master == node ||
                             watched.contains(node.name) || (has_subscribers && peer.had_followers);
      if (peer.is_asked || !((is_round && is_wanted) || node.name == urgent)) continue;
      peer.is_asked = true;
      peer.asked_at = now;
      due.push_back(node.name);
    }
  }
  return due;
}

void SentinelWatch::OnReport(Instant now, const std::string& node,
                             std::optional<SentinelReport> report) {
  const auto found = peers_.find(node);
  if (found == peers_.end() || !std::exchange(found->second.is_asked, false)) return;
  Peer& peer = found->second;
  peer.report = report;
  if (!report) {
    // Its clients are given up only if it was seen with them a moment ago.
    if (peer.misses++ == 0 && peer.asked_at > peer.good_until) peer.had_followers = false;
    return;
  }
  peer.misses = 0;
  peer.had_followers = report->has_followers;
  peer.good_until = now + kReportIsGoodFor;
  peer.distance = std::min(peer.distance, now - peer.asked_at);
}

std::vector<MasterCandidate> SentinelWatch::Candidates(Instant now) const {
  std::vector<MasterCandidate> candidates;
  for (const SentinelNode& node : view_.nodes) {
    const auto peer = peers_.find(node.name);
    if (node.vicinity == Vicinity::kSelf) {
      candidates.push_back({node.name, OwnHandicap(now)});
    } else if (peer != peers_.end() && peer->second.report && now <= peer->second.good_until) {
      candidates.push_back(
          {node.name, peer->second.report->handicap, node.vicinity, peer->second.distance});
    }
  }
  return candidates;
}

bool SentinelWatch::MovesAtOnce(const MasterCandidate* present, const MasterCandidate* best) const {
  if (present == nullptr) return true;
  if (present->vicinity == Vicinity::kSelf) return is_drained_;
  if (best == nullptr || present->handicap.is_unable) return true;
  return best->handicap.is_uninvited < present->handicap.is_uninvited ||
         (best->vicinity == Vicinity::kSelf && best->handicap == Handicap{});
}

std::vector<SentinelWatch::Switch> SentinelWatch::Decide(Instant now) {
  const std::vector<MasterCandidate> candidates = Candidates(now);
  const std::string name = view_.master ? view_.master->name : "";
  const auto found = std::ranges::find(candidates, name, &MasterCandidate::name);
  const MasterCandidate* named = found == candidates.end() ? nullptr : &*found;
  const MasterCandidate* const best = ChooseMaster(candidates, name);
  if (HasHeld(best != named, now, beaten_since_) || (best != named && MovesAtOnce(named, best))) {
    named = best;
    beaten_since_ = kNever;
  }
  view_.master = named == nullptr ? std::nullopt : std::optional(*Find(named->name));

  const Handicap own = OwnHandicap(now);
  const bool is_alone = own.lacks_home && (own.is_isolated || own.is_uninvited) &&
                        std::ranges::none_of(candidates, [](const MasterCandidate& each) {
                          return each.vicinity >= Vicinity::kAbroad;
                        });
  view_.is_stranded = HasHeld(is_alone, now, alone_since_) && view_.NamesSelf();

  std::vector<Switch> switches;
  if (!view_.master) return switches;
  const std::optional<SentinelNode> before = std::exchange(last_named_, view_.master);
  if (before && before->name != named->name) switches.push_back({*before, *view_.master});
  // A client whose node has vanished without closing the connection may never notice by itself.
  for (auto& [node, peer] : peers_) {
    if (peer.misses < kMissesOfADeath || !std::exchange(peer.had_followers, false)) continue;
    switches.push_back({*Find(node), *view_.master});
  }
  return switches;
}

}  // namespace meridian::redis
