#include "local/coordinator/confirmation_watch.h"

namespace meridian::local {
namespace {

// The first write has waited for seconds before it failed.
constexpr Duration kTimeoutsAreAProblemAfter = std::chrono::seconds(7);
constexpr Duration kTimeoutsAreForgottenAfter = std::chrono::seconds(15);

}  // namespace

void ConfirmationWatch::OnTimedOut(Instant now, PlacementId placement) {
  Failures& failures = failures_.try_emplace(placement, Failures{now, now}).first->second;
  if (now - failures.last >= kTimeoutsAreForgottenAfter) failures.first = now;
  failures.last = now;
}

void ConfirmationWatch::Describe(Instant now, const topology::Topology& topology, RegionId region,
                                 const std::string& level, api::Report& report) const {
  for (const auto& [id, failures] : failures_) {
    const topology::Placement* const placement = topology.FindPlacement(id);
    const topology::Region* const own = topology.FindRegion(region);
    if (placement == nullptr || own == nullptr) continue;
    if (failures.last - failures.first < kTimeoutsAreAProblemAfter) continue;
    if (now - failures.last >= kTimeoutsAreForgottenAfter) continue;
    const std::string writes = level + " writes to placement " + placement->name;
    report.Problem(writes, writes + " time out in " + own->name +
                               ", for other regions do not confirm them: see `meridian lag`");
  }
}

}  // namespace meridian::local
