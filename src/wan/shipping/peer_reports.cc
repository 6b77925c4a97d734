#include "wan/shipping/peer_reports.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr Duration kReportLastsFor = std::chrono::seconds(3);

// Only such a region can take this one's clients. Sole copies have no better region in any case.
bool HoldsAllShared(const topology::Ring& ring, const RegionReport& report) {
  return std::ranges::all_of(ring.topology().placements, [&](const topology::Placement& one) {
    const bool is_shared = one.IsShared() && one.replicas.contains(ring.self().region);
    return !is_shared || std::ranges::count(report.complete, one.id) != 0;
  });
}

}  // namespace

void PeerReports::OnReport(Moment now, RegionId from, const RegionReport& report) {
  told_[from] = {now.monotonic, report};
}

bool PeerReports::IsMajority(PlacementId placement, const api::RegionTest& holds) const {
  const topology::Placement* const found = ring_.topology().FindPlacement(placement);
  if (found == nullptr) return false;
  const RegionId self = ring_.self().region;
  const auto names = [&](RegionId region, std::vector<PlacementId> RegionReport::*list) {
    const auto told = told_.find(region);
    return told != told_.end() && std::ranges::count(told->second.report.*list, placement) != 0;
  };
  const auto is_joining = [&](RegionId region) {
    return region == self ? ring_.IsJoining(placement) : names(region, &RegionReport::joining);
  };
  const auto counts = [&](RegionId region) {
    if (region == self) return true;
    return (names(region, &RegionReport::complete) || is_joining(region)) && holds(region);
  };
  return api::IsWriteMajority(*found, counts, is_joining);
}

void PeerReports::AddTo(Moment now, local::RegionStanding& standing) const {
  for (const auto& [region, told] : told_) {
    if (now.monotonic - told.at > kReportLastsFor) continue;
    if (told.report.misses_a_node) standing.missing_a_node.push_back(region);
    if (!told.report.invites_clients || !HoldsAllShared(ring_, told.report)) continue;
    standing.least_lag_elsewhere_ms =
        std::min(standing.least_lag_elsewhere_ms.value_or(UINT64_MAX), told.report.lag_ms);
  }
}

std::vector<RegionId> PeerReports::ServingWithOthers(Moment now) const {
  std::vector<RegionId> regions;
  for (const auto& [region, told] : told_) {
    const bool serves = told.report.invites_clients && told.report.lag_ms != UINT64_MAX;
    if (serves && now.monotonic - told.at <= kReportLastsFor) regions.push_back(region);
  }
  return regions;
}

RegionReport PlacementsReport(const topology::Ring& ring) {
  RegionReport report;
  for (const topology::Placement& placement : ring.topology().placements) {
    if (!placement.replicas.contains(ring.self().region)) continue;
    (ring.IsJoining(placement.id) ? report.joining : report.complete).push_back(placement.id);
  }
  return report;
}

}  // namespace meridian::wan
