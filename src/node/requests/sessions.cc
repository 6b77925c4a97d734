#include "node/requests/sessions.h"

#include <algorithm>
#include <set>

namespace meridian::node {
namespace {

constexpr Duration kFresh = std::chrono::seconds(10);

std::uint64_t ToMilliseconds(Duration duration) {
  return static_cast<std::uint64_t>(Milliseconds(duration));
}

std::vector<RegionId> RegionsOf(const topology::Topology& topology,
                                const topology::Placement& placement) {
  std::vector<RegionId> regions;
  for (const auto& [id, replicas] : placement.replicas) {
    const bool is_removed = topology.FindRegion(id)->state == topology::RegionState::kRemoved;
    if (!is_removed) regions.push_back(id);
  }
  return regions;
}

}  // namespace

void Sessions::OnMarks(Moment now, ProcessId gateway, const local::RegionMarks& marks) {
  told_[gateway.number] = {now.monotonic, marks};
}

bool Sessions::IsFresh(Moment now, const Told& told) {
  return now.monotonic - told.at < kFresh;
}

// That of the gateway that is ahead of the others. The node's own may be hours off.
std::uint64_t Sessions::ClockNow(Moment now) const {
  std::uint64_t clock = 0;
  for (const auto& [gateway, told] : told_) {
    if (!IsFresh(now, told)) continue;
    clock = std::max(clock, told.marks.clock_ms + ToMilliseconds(now.monotonic - told.at));
  }
  return clock == 0 ? EpochMilliseconds(now.wall) : clock;
}

std::uint64_t Sessions::CompleteUntil(Moment now, RegionId region) const {
  std::uint64_t until = 0;
  for (const auto& [gateway, told] : told_) {
    if (!IsFresh(now, told)) continue;
    for (const local::RegionMark& mark : told.marks.marks) {
      if (mark.origin == region) until = std::max(until, mark.complete_until_ms);
    }
  }
  return until;
}

bool Sessions::IsHere(Moment now, const SessionToken::Served& served,
                      const std::vector<RegionId>& writers) const {
  return std::ranges::all_of(served.until, [&](const auto& until) {
    const auto& [region, ms] = until;
    if (std::ranges::find(writers, region) == writers.end()) return true;
    return ms <= (region == ring_.self().region ? ClockNow(now) : CompleteUntil(now, region));
  });
}

bool Sessions::HoldsAllOf(RegionId region) const {
  return std::ranges::all_of(ring_.topology().placements, [&](const topology::Placement& one) {
    return !one.replicas.contains(region) || one.replicas.contains(ring_.self().region);
  });
}

std::vector<RegionId> Sessions::Neighbours() const {
  std::set<RegionId> neighbours;
  for (const topology::Placement& placement : ring_.topology().placements) {
    if (!placement.IsSharedWith(ring_.self().region)) continue;
    for (const RegionId region : RegionsOf(ring_.topology(), placement)) neighbours.insert(region);
  }
  return {neighbours.begin(), neighbours.end()};
}

std::vector<RegionId> Sessions::MissingFrom(Moment now, const SessionToken& token,
                                            PlacementId placement) const {
  std::vector<RegionId> missing;
  const topology::Topology& topology = ring_.topology();
  const std::vector<RegionId> holders = RegionsOf(topology, *topology.FindPlacement(placement));
  for (const SessionToken::Served& served : token.served) {
    if (served.in == ring_.self().region) continue;
    if (std::ranges::find(holders, served.in) == holders.end()) continue;
    if (!IsHere(now, served, holders)) missing.push_back(served.in);
  }
  return missing;
}

std::string Sessions::LagText(Moment now, const SessionToken& token,
                              const std::vector<RegionId>& missing) const {
  std::string text;
  for (const SessionToken::Served& served : token.served) {
    if (std::ranges::find(missing, served.in) == missing.end()) continue;
    text += (text.empty() ? "" : ", ") + ring_.topology().FindRegion(served.in)->name;
    const std::uint64_t complete = CompleteUntil(now, served.in);
    const auto until = served.until.find(served.in);
    if (complete == 0 || until == served.until.end() || until->second <= complete) continue;
    text += " (" + std::to_string(until->second - complete) + " ms behind)";
  }
  return text;
}

SessionToken Sessions::After(Moment now, SessionToken token, const crdt::Row* shown) const {
  const RegionId self = ring_.self().region;
  const std::uint64_t clock = ClockNow(now);
  const std::vector<RegionId> neighbours = Neighbours();
  SessionToken::Served here{self, {}};
  const auto need = [&](RegionId region, std::uint64_t ms) {
    here.until[region] = std::max(here.until[region], ms);
  };
  std::erase_if(token.served, [&](const SessionToken::Served& served) {
    const bool is_here =
        served.in == self || (HoldsAllOf(served.in) && IsHere(now, served, neighbours));
    // Another region may have what is here, and still lack what came here from a third.
    if (is_here) {
      for (const auto& [region, ms] : served.until) need(region, ms);
    }
    return is_here;
  });
  need(self, clock + kSlackMs);
  for (const RegionId region : neighbours) {
    if (shown == nullptr && region != self) need(region, clock + kRegionSlackMs);
  }
  if (shown != nullptr) {
    for (const crdt::Version& version : shown->versions) {
      const RegionId writer = version.dot.actor.region();
      const auto minted = static_cast<std::uint64_t>(version.stamp.milliseconds());
      if (writer != self) need(writer, std::min(minted, clock) + kRegionSlackMs);
    }
  }
  const auto place = std::ranges::lower_bound(token.served, self, {}, &SessionToken::Served::in);
  token.served.insert(place, std::move(here));
  return token;
}

}  // namespace meridian::node
