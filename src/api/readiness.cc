#include "api/readiness.h"

#include <algorithm>
#include <string>

#include "api/request_rules.h"
#include "api/survey.h"

namespace meridian::api {
namespace {

constexpr std::size_t kPercentWithoutQuorumMax = 5;
// Regions that fall behind together must not yield to each other. A stall shows as lag only after
// three seconds, and the other region's report may be more than a second old by then.
constexpr std::uint64_t kBetterByMs = 4500;

std::string SecondsText(std::uint64_t ms) {
  return std::to_string(ms / 1000) + '.' + std::to_string(1000 + ms % 1000).substr(1);
}

// Empty if the topology has nothing against the region.
std::string ReasonOfTopology(const topology::Ring& ring) {
  using topology::RegionState;
  if (ring.removed() != Epoch{}) return "this region was removed from the system";
  if (ring.IsJoining())
    return "this region is joining the system and is bootstrapping from the others";
  if (ring.region().state == RegionState::kDrained) {
    return "this region is drained; `meridian region undrain` brings its clients back";
  }
  if (ring.region().state != RegionState::kServing) return "this region is leaving";
  return ring.region().away ? "this region was away, and has not caught up yet" : "";
}

std::string ReasonOfReturn(const topology::Ring& ring, const ReadinessEvidence& evidence) {
  const bool needs_nobody =
      std::ranges::all_of(PeersOf(ring.topology(), ring.self().region),
                          [&](RegionId peer) { return ring.topology().IsAway(peer); });
  if (evidence.has_caught_up || needs_nobody) return "";
  if (!evidence.missing) return "no gateway of this region has compared it with the others yet";
  if (*evidence.missing != 0) {
    return "this region has returned and lacks at least " + std::to_string(*evidence.missing) +
           " mutations that others hold";
  }
  return "this region has returned and waits to hear what the others hold; if they are lost, run "
         "`meridian region undrain --force`";
}

}  // namespace

bool HasEnoughQuorums(std::size_t partitions, std::size_t without_quorum) {
  return without_quorum * 100 <= partitions * kPercentWithoutQuorumMax;
}

ClientAnswer JudgeReadiness(const topology::Ring& ring, const ReadinessEvidence& evidence,
                            std::optional<std::uint64_t> max_lag_ms) {
  std::string reason = ReasonOfTopology(ring);
  if (reason.empty() && !HasEnoughQuorums(evidence.partitions, evidence.without_quorum)) {
    reason = std::to_string(evidence.without_quorum) + " of " +
             std::to_string(evidence.partitions) + " partitions lack a quorum of their replicas";
  }
  if (reason.empty() && evidence.least_lag_elsewhere_ms &&
      !HasEnoughQuorums(evidence.partitions, evidence.without_room)) {
    reason = std::to_string(evidence.without_room) + " of " + std::to_string(evidence.partitions) +
             " partitions have no disk space for new values, and another region has";
  }
  if (reason.empty()) reason = ReasonOfReturn(ring, evidence);
  const std::uint64_t lag_ms = evidence.lag_ms.value_or(0);
  const bool has_better = max_lag_ms && evidence.least_lag_elsewhere_ms &&
                          *evidence.least_lag_elsewhere_ms <= *max_lag_ms && lag_ms > kBetterByMs &&
                          *evidence.least_lag_elsewhere_ms < lag_ms - kBetterByMs;
  if (reason.empty() && has_better && lag_ms > *max_lag_ms) {
    reason = "this region is " + SecondsText(lag_ms) + " s behind, and another is within max_lag";
  }
  if (!reason.empty()) return Refused(Status::kUnavailable, std::move(reason));
  return {};
}

}  // namespace meridian::api
