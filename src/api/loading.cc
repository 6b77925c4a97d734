#include "api/loading.h"

#include <algorithm>
#include <string>

#include "api/request_rules.h"
#include "api/survey.h"

namespace meridian::api {
namespace {

// Released clients and nodes cannot decode a new status, so the refusal is known by these words.
constexpr std::string_view kLoadingCause = "this region is loading; ";
constexpr std::string_view kReturnCause = "it has restarted, and ";

}  // namespace

ClientAnswer LoadingRefusal(std::string_view why) {
  return Refused(Status::kUnavailable, std::string(kLoadingCause).append(why));
}

bool IsLoading(const ClientAnswer& answer) {
  return answer.status == Status::kUnavailable && answer.message.starts_with(kLoadingCause);
}

ClientAnswer ReturnRefusal(std::string_view why) {
  return LoadingRefusal(std::string(kReturnCause).append(why));
}

bool SparesHomes(std::string_view refusal) {
  return refusal.starts_with(kLoadingCause) &&
         refusal.substr(kLoadingCause.size()).starts_with(kReturnCause);
}

std::vector<RegionId> RegionsAwaitedBy(const topology::Ring& ring) {
  if (ring.removed() != Epoch{} || ring.region().gateways.empty()) return {};
  const topology::Topology& topology = ring.topology();
  std::vector<RegionId> regions = PeersOf(topology, ring.self().region);
  std::erase_if(regions, [&](RegionId id) {
    return topology.IsAway(id) || topology.IsRemoved(id) ||
           topology.FindRegion(id)->gateways.empty();
  });
  return regions;
}

bool JoinsAsAWhole(const topology::Ring& ring) {
  const auto is_complete = [&](const topology::Placement& placement) {
    return placement.replicas.contains(ring.self().region) && placement.IsShared() &&
           !ring.IsJoining(placement.id);
  };
  return ring.IsJoining() && std::ranges::none_of(ring.topology().placements, is_complete);
}

}  // namespace meridian::api
