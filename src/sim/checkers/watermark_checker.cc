#include "sim/checkers/watermark_checker.h"

#include <algorithm>

namespace meridian::sim {
namespace {

constexpr std::size_t kNotesMost = 20;

}  // namespace

void WatermarkChecker::Look(const SimCluster& cluster, Violations& violations) {
  for (const topology::Region& region : cluster.topology().regions) {
    std::deque<Noted>& notes = noted_[region.id];
    const auto has_returned = [&](const Noted& noted) {
      return !cluster.ReturnedSince(region.id, noted.at).empty();
    };
    std::erase_if(notes, has_returned);
    if (auto held = HeldBy(cluster, region.id)) notes.push_back({cluster.now(), std::move(*held)});
    if (notes.size() > kNotesMost) notes.pop_front();
  }
  for (const ProcessId gateway : cluster.gateways()) {
    if (!cluster.at(gateway).up()) continue;
    for (const auto& [id, remote] : cluster.gateway(gateway).remotes()) {
      const std::deque<Noted>& notes = noted_[id];
      if (notes.empty() || notes.back().at != cluster.now()) continue;
      ++judged_;
      const auto lack = LackIn(notes.back().held, ClaimOf(cluster, gateway, remote));
      if (!lack) continue;
      violations.Add("claimed: " + ToString(gateway) + " says that region " + remote.region().name +
                     " holds what was acknowledged, and " + *lack);
    }
  }
}

HeldDots WatermarkChecker::ClaimOf(const SimCluster& cluster, ProcessId gateway,
                                   const wan::RemoteRegion& remote) const {
  HeldDots claimed;
  const auto notes = noted_.find(gateway.region);
  if (notes == noted_.end()) return claimed;
  for (const Noted& noted : notes->second) {
    const Instant at = cluster.at(gateway).ClockAt(noted.at);
    for (const auto& [key, dots] : noted.held) {
      const std::optional<Instant> mark = remote.watermark().Of(key);
      if (!mark || *mark <= at) continue;
      claimed[key] = dots.Only([&](Actor actor) { return actor.region() == gateway.region; });
    }
  }
  return claimed;
}

}  // namespace meridian::sim
