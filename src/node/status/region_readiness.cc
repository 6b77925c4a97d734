#include "node/status/region_readiness.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "api/cut_off.h"
#include "api/survey.h"

namespace meridian::node {
namespace {

constexpr Duration kStandingLastsFor = std::chrono::seconds(3);

std::string ReadyRegionJson(const api::ReadinessEvidence& evidence,
                            const std::vector<std::string>& unheard_by) {
  nlohmann::ordered_json body = {{"status", "ready"}};
  if (evidence.is_isolated) body["isolated"] = true;
  if (!unheard_by.empty()) body["unheard_by"] = unheard_by;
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
  std::vector<RegionId> serving;
  bool is_heard = false;
  for (const auto& [gateway, told] : standings_) {
    const auto& [at, standing] = told;
    if (now.monotonic - at > kStandingLastsFor || !standing.hears_others) continue;
    serving = standing.serving_without_it;
    is_heard = is_heard || serving.size() < api::kWitnessesNeeded;
    if (evidence.lag_ms && *evidence.lag_ms >= standing.lag_ms) continue;
    evidence.lag_ms = standing.lag_ms;
    evidence.least_lag_elsewhere_ms = standing.least_lag_elsewhere_ms;
  }
  std::vector<std::string> unheard_by;
  for (const topology::Region& region : ring.topology().regions) {
    if (!is_heard && std::ranges::count(serving, region.id) != 0) unheard_by.push_back(region.name);
  }
  evidence.is_isolated = !is_heard && !api::PeersOf(ring.topology(), ring.self().region).empty();
  api::ClientAnswer answer = api::JudgeReadiness(ring, evidence, max_lag_ms);
  if (answer.status == api::Status::kOk) answer.values = {ReadyRegionJson(evidence, unheard_by)};
  return answer;
}

}  // namespace meridian::node
