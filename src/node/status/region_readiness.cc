#include "node/status/region_readiness.h"

#include <nlohmann/json.hpp>

#include "api/survey.h"

namespace meridian::node {
namespace {

constexpr Duration kStandingLastsFor = std::chrono::seconds(3);

std::string ReadyRegionJson(const api::ReadinessEvidence& evidence) {
  nlohmann::ordered_json body = {{"status", "ready"}};
  if (evidence.is_isolated) body["isolated"] = true;
  if (evidence.lag_ms) body["lag_seconds"] = static_cast<double>(*evidence.lag_ms) / 1000;
  if (evidence.without_quorum != 0) body["partitions_without_quorum"] = evidence.without_quorum;
  if (evidence.without_room != 0) body["partitions_without_room"] = evidence.without_room;
  return body.dump();
}

}  // namespace

void RegionReadiness::OnStanding(Moment now, ProcessId gateway, const local::RegionStanding& told) {
  holds_all_ = holds_all_ || told.returned.holds_all;
  missing_ = told.returned.missing;
  standings_[gateway] = {now.monotonic, told};
}

api::ClientAnswer RegionReadiness::Answer(Moment now, const topology::Ring& ring,
                                          std::size_t without_quorum,
                                          std::optional<std::uint64_t> max_lag_ms,
                                          std::size_t without_room) const {
  api::ReadinessEvidence evidence{ring.Partitions().size(), without_quorum, holds_all_, missing_};
  evidence.without_room = without_room;
  for (const auto& [gateway, told] : standings_) {
    const auto& [at, standing] = told;
    if (now.monotonic - at > kStandingLastsFor || !standing.hears_others) continue;
    if (evidence.lag_ms && *evidence.lag_ms >= standing.lag_ms) continue;
    evidence.lag_ms = standing.lag_ms;
    evidence.least_lag_elsewhere_ms = standing.least_lag_elsewhere_ms;
  }
  evidence.is_isolated =
      !evidence.lag_ms && !api::PeersOf(ring.topology(), ring.self().region).empty();
  api::ClientAnswer answer = api::JudgeReadiness(ring, evidence, max_lag_ms);
  if (answer.status == api::Status::kOk) answer.values = {ReadyRegionJson(evidence)};
  return answer;
}

}  // namespace meridian::node
