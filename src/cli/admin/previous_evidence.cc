#include "cli/admin/previous_evidence.h"

#include <cmath>
#include <nlohmann/json.hpp>

namespace meridian::cli {

api::Evidence EvidenceOfPreviousRelease(const topology::Topology& topology,
                                        const topology::Region& region, const nlohmann::json& page,
                                        std::size_t place) {
  using nlohmann::json;
  api::Evidence evidence{
      region.id, {page.value("epoch", std::uint64_t{0})}, page.value("role", "") == "gateway"};
  evidence.state = page.value("region_state", json::object()).value("state", "ready");
  evidence.has_quorums = page.value(evidence.is_of_gateway ? "ready" : "serves", false);
  evidence.invites_clients = evidence.has_quorums && evidence.state == "ready";
  evidence.share = static_cast<std::uint32_t>(place);
  evidence.shares = static_cast<std::uint32_t>(region.gateways.size());
  for (const json& to : page.value("outbound", json::array())) {
    const topology::Region* const other = topology.FindRegion(to.value("target", ""));
    if (other == nullptr) continue;
    api::LinkEvidence link{other->id, to.value("alive", false)};
    link.undelivered = to.value("behind_mutations", std::uint64_t{0});
    if (const double ago = to.value("complete_until_seconds_ago", -1.0); ago >= 0) {
      link.delivered_ms_ago = static_cast<std::uint64_t>(std::ceil(ago * 1000));
    }
    for (const json& lag : page.value("lag", json::array())) {
      if (lag.value("origin", "") != other->name) continue;
      link.received_until_ms = lag.value("complete_until_ms", std::uint64_t{0});
      link.unreceived = lag.value("mutations", std::uint64_t{0});
    }
    evidence.links.push_back(link);
  }
  return evidence;
}

}  // namespace meridian::cli
