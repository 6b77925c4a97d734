#include "redis/sentinel/sentinel_watch.h"

#include <algorithm>
#include <utility>

namespace meridian::redis {
namespace {

constexpr std::size_t kProbedOfARegion = 3;
constexpr Duration kReportIsGoodFor = std::chrono::seconds(4);

}  // namespace

void SentinelWatch::SetSystem(std::vector<SentinelNode> nodes,
                              const std::vector<std::string>& homes) {
  std::ranges::stable_sort(nodes, {}, &SentinelNode::vicinity);
  nodes_ = std::move(nodes);
  std::erase_if(peers_, [&](const auto& peer) {
    return std::ranges::count(nodes_, peer.first, &SentinelNode::name) == 0;
  });
  std::erase_if(homes_,
                [&](const auto& home) { return std::ranges::count(homes, home.first) == 0; });
  for (const std::string& space : homes) homes_[space];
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

// A round asks a few nodes of each region, and the next round the next few.
std::vector<std::string> SentinelWatch::TakePeerProbes(Instant now,
                                                       const std::set<std::string>& watched) {
  if (!is_used_ || now < round_at_ + kBetweenProbes) return {};
  round_at_ = now;
  ++rounds_;
  std::map<std::string_view, std::vector<const SentinelNode*>> regions;
  for (const SentinelNode& node : nodes_) {
    if (node.vicinity != Vicinity::kSelf) regions[node.region].push_back(&node);
  }
  std::vector<std::string> due;
  for (const auto& [region, nodes] : regions) {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const std::string& node = nodes[(rounds_ * kProbedOfARegion + i) % nodes.size()]->name;
      const bool is_wanted = i < kProbedOfARegion || watched.contains(node);
      if (is_wanted && !std::exchange(peers_[node].is_asked, true)) due.push_back(node);
    }
  }
  return due;
}

void SentinelWatch::OnReport(Instant now, const std::string& node, bool has_answered) {
  const auto found = peers_.find(node);
  if (found == peers_.end()) return;
  found->second = {false, has_answered ? now + kReportIsGoodFor : kLongAgo};
}

bool SentinelWatch::IsStranded(Instant now) {
  const auto is_heard_abroad = [&](const SentinelNode& node) {
    const auto peer = peers_.find(node.name);
    return node.vicinity == Vicinity::kAbroad && peer != peers_.end() &&
           now <= peer->second.heard_until;
  };
  const Handicap own = OwnHandicap(now);
  const bool is_alone = own.lacks_home && (own.is_isolated || own.is_uninvited) &&
                        std::ranges::none_of(nodes_, is_heard_abroad);
  return HasHeld(is_alone, now, alone_since_);
}

}  // namespace meridian::redis
