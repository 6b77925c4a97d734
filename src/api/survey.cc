#include "api/survey.h"

#include <algorithm>
#include <set>
#include <tuple>

namespace meridian::api {
namespace {

Duration FromMilliseconds(std::uint64_t count) {
  return std::chrono::milliseconds(static_cast<std::int64_t>(count));
}

// A region that is giving the placement up may erase its copy at any moment.
bool IsSoleHolder(const topology::Placement& placement, RegionId region) {
  return placement.IsServedIn(region) && placement.Staying().size() == 1;
}

// Calls `visit` with what each gateway of `region` tells of its link to `other`.
template <class Visitor>
void VisitLinks(const Survey& survey, RegionId region, RegionId other, const Visitor& visit) {
  const auto found = survey.regions.find(region);
  if (found == survey.regions.end()) return;
  for (const Evidence& evidence : found->second.told) {
    for (const LinkEvidence& link : evidence.links) {
      if (link.region == other) visit(evidence, link);
    }
  }
}

// The receiver's watermark serves where the sender has none, as after a restart in isolation.
std::optional<LossBound> BoundBy(const Survey& survey, RegionId region, RegionId other) {
  const std::uint64_t mutations = survey.Undelivered(region, other);
  if (const auto ago = survey.DeliveredAgo(region, other)) {
    return LossBound{*ago, mutations, other, false};
  }
  const Remains remains = survey.RemainsIn(other, region);
  const Evidence* const own = survey.Of(region);
  if (remains.until_ms == 0 || own == nullptr || own->clock_ms < remains.until_ms) {
    return std::nullopt;
  }
  return LossBound{FromMilliseconds(own->clock_ms - remains.until_ms),
                   std::max(mutations, remains.mutations), other, true, true};
}

// A region that is known to run is preferred to one that may be lost itself.
std::optional<LossBound> BoundOf(const Survey& survey, const topology::Placement& placement,
                                 RegionId region) {
  const auto rank = [&](const LossBound& bound) {
    const bool runs = survey.Of(bound.best) != nullptr || survey.Hears(region, bound.best);
    return std::make_tuple(!runs, bound.window);
  };
  std::optional<LossBound> least;
  for (const auto& [other, copies] : placement.Staying()) {
    const auto bound = other == region ? std::nullopt : BoundBy(survey, region, other);
    if (bound && (!least || rank(*bound) < rank(*least))) least = bound;
  }
  return least;
}

}  // namespace

const Evidence* Survey::Of(RegionId region) const {
  const auto found = regions.find(region);
  if (found == regions.end() || found->second.told.empty()) return nullptr;
  return &*std::ranges::min_element(found->second.told, {}, [](const Evidence& evidence) {
    return std::make_tuple(!evidence.has_quorums, !evidence.is_of_gateway,
                           evidence.state != "ready", evidence.age_ms);
  });
}

const Evidence* Survey::FreshOf(RegionId region) const {
  const Evidence* const evidence = Of(region);
  if (evidence == nullptr || !evidence->is_of_gateway) return nullptr;
  return FromMilliseconds(evidence->age_ms) <= asked_at ? evidence : nullptr;
}

std::optional<Duration> Survey::DeliveredAgo(RegionId from, RegionId to) const {
  std::map<std::uint32_t, std::map<std::uint32_t, std::uint64_t>> by_shares;
  VisitLinks(*this, from, to, [&](const Evidence& evidence, const LinkEvidence& link) {
    if (link.delivered_ms_ago) by_shares[evidence.shares][evidence.share] = *link.delivered_ms_ago;
  });
  for (const auto& [shares, told] : by_shares) {
    if (told.size() != shares) continue;
    std::uint64_t longest = 0;
    for (const auto& [share, ago] : told) longest = std::max(longest, ago);
    return FromMilliseconds(longest);
  }
  return std::nullopt;
}

std::uint64_t Survey::Undelivered(RegionId from, RegionId to) const {
  std::uint64_t sum = 0;
  VisitLinks(*this, from, to,
             [&](const Evidence&, const LinkEvidence& link) { sum += link.undelivered; });
  return sum;
}

ClockComparison Survey::Clocks() const {
  std::vector<ClockReading> all;
  for (const auto& [id, region] : regions) {
    all.insert(all.end(), region.clocks.begin(), region.clocks.end());
  }
  return ClockComparison(all);
}

bool Survey::Hears(RegionId region, RegionId other) const {
  bool hears = false;
  VisitLinks(*this, region, other,
             [&](const Evidence&, const LinkEvidence& link) { hears = hears || link.is_heard; });
  return hears;
}

Remains Survey::RemainsIn(RegionId survivor, RegionId lost) const {
  Remains remains;
  VisitLinks(*this, survivor, lost, [&](const Evidence&, const LinkEvidence& link) {
    if (link.received_until_ms > remains.until_ms) {
      remains = {link.received_until_ms, link.unreceived};
    }
  });
  return remains;
}

std::optional<LossBound> Survey::LossOf(const topology::Topology& topology, RegionId region) const {
  std::optional<LossBound> worst;
  std::vector<LossBound> bounds;
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.IsSharedWith(region) || IsSoleHolder(placement, region)) continue;
    const std::optional<LossBound> bound = BoundOf(*this, placement, region);
    if (!bound) return std::nullopt;
    if (!worst || bound->window > worst->window) worst = bound;
    bounds.push_back(*bound);
  }
  // The count is of one link, and other placements may rely on other links.
  for (const LossBound& bound : bounds) {
    const bool adds = bound.best != worst->best && bound.mutations != 0;
    worst->is_count_partial = worst->is_count_partial || bound.is_count_partial || adds;
  }
  return worst;
}

std::vector<RegionId> PeersOf(const topology::Topology& topology, RegionId region) {
  std::set<RegionId> peers;
  for (const topology::Placement& placement : topology.placements) {
    if (!placement.IsSharedWith(region)) continue;
    for (const auto& [other, copies] : placement.replicas) peers.insert(other);
  }
  peers.erase(region);
  return {peers.begin(), peers.end()};
}

std::vector<std::string> SoleCopiesIn(const topology::Topology& topology, RegionId region) {
  std::vector<std::string> names;
  for (const topology::Namespace& space : topology.namespaces) {
    if (IsSoleHolder(*topology.FindPlacement(space.placement), region)) names.push_back(space.name);
  }
  return names;
}

}  // namespace meridian::api
