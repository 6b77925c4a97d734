#include "api/global_quorum.h"

#include <algorithm>

#include "api/region_rules.h"
#include "api/request_rules.h"

namespace meridian::api {

bool IsAtGlobalQuorum(const topology::Namespace& space, const KeyCommand& command) {
  const RequestOptions& options = OnKeyOf(command).options;
  if (options.level == Level::kGlobalQuorum) return true;
  return space.write_level == topology::WriteLevel::kGlobalQuorum &&
         options.level == Level::kLocalQuorum && options.replicas == 0 && AccessOf(command).writes;
}

std::optional<ClientAnswer> GlobalQuorumObjection(const topology::Ring& ring,
                                                  const topology::Namespace& space,
                                                  const KeyCommand& command) {
  if (OnKeyOf(command).options.replicas != 0) {
    return Refused(Status::kBadRequest,
                   "global_quorum and a number of replicas are mutually exclusive");
  }
  const bool writes = AccessOf(command).writes;
  const auto* const read = std::get_if<ReadCommand>(&command);
  const bool reads_a_row =
      std::get_if<Get>(read) != nullptr || std::get_if<GetConflicts>(read) != nullptr;
  if (!writes && !reads_a_row) {
    return Refused(
        Status::kBadRequest,
        "lists, counters and transactions are read in one region: leave out global_quorum");
  }
  if (writes) return std::nullopt;
  const topology::Topology& topology = ring.topology();
  if (topology.IsAway(ring.self().region)) {
    return Refused(Status::kUnavailable, "region " + ring.region().name +
                                             " is away; read at global_quorum in another region");
  }
  const auto& regions = topology.FindPlacement(space.placement)->replicas;
  const auto present = static_cast<std::size_t>(std::ranges::count_if(
      regions, [&](const auto& region) { return !topology.IsAway(region.first); }));
  if (present >= MajorityOf(regions.size())) return std::nullopt;
  return AwayObjection(topology, space);
}

namespace {

bool IsMajorityOf(const std::map<RegionId, std::uint32_t>& regions, const RegionTest& holds,
                  const RegionTest& is_joining) {
  std::size_t holders = 0;
  std::size_t complete = 0;
  std::size_t complete_holders = 0;
  for (const auto& [region, copies] : regions) {
    const std::size_t held = holds(region) ? 1 : 0;
    holders += held;
    if (is_joining(region)) continue;
    ++complete;
    complete_holders += held;
  }
  return holders >= MajorityOf(regions.size()) &&
         (complete == 0 || complete_holders >= MajorityOf(complete));
}

}  // namespace

bool IsWriteMajority(const topology::Placement& placement, const RegionTest& holds,
                     const RegionTest& is_joining) {
  return IsMajorityOf(placement.replicas, holds, is_joining) &&
         (placement.leaving == RegionId{} || IsMajorityOf(placement.Staying(), holds, is_joining));
}

}  // namespace meridian::api
