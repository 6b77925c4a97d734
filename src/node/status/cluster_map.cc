#include "node/status/cluster_map.h"

#include <algorithm>
#include <map>
#include <utility>

#include "api/region_rules.h"
#include "api/request_rules.h"
#include "base/check.h"
#include "base/cluster_slot.h"

namespace meridian::node {
namespace {

using Places = std::map<NodeId, std::uint32_t>;  // in ClusterMap::nodes

Places AddNodes(const topology::Ring& ring, const local::Liveness& liveness, api::ClusterMap& map) {
  Places places;
  for (const topology::Node& node : ring.region().nodes) {
    if (node.redis.port == 0) continue;
    for (unsigned shard = 0; shard < ring.running_shards(); ++shard)
      places.emplace(MemberId(node.id, shard), static_cast<std::uint32_t>(map.nodes.size()));
    const bool is_up = ring.IsLocal(node.id) || liveness.IsUp(node.id);
    map.nodes.push_back({node.name, node.redis.host, node.redis.port, is_up});
  }
  return places;
}

// Primaries in their order, those that are up before the others. Where none of them serves clients
// of Redis anybody does: every node answers for every key.
std::vector<std::uint32_t> HoldersOf(const topology::PreferenceList& list, const Places& places,
                                     const api::ClusterMap& map) {
  std::vector<std::uint32_t> holders;
  for (std::size_t i = 0; i < list.primaries; ++i) {
    const auto place = places.find(list.nodes[i]);
    if (place != places.end()) holders.push_back(place->second);
  }
  if (std::ranges::none_of(holders, [&](std::uint32_t at) { return map.nodes[at].is_up; })) {
    for (std::uint32_t at = 0; at < map.nodes.size(); ++at) {
      if (std::ranges::find(holders, at) == holders.end()) holders.push_back(at);
    }
  }
  std::ranges::stable_partition(holders, [&](std::uint32_t at) { return map.nodes[at].is_up; });
  return holders;
}

}  // namespace

api::ClusterMap ClusterMapOf(const topology::Ring& ring, const local::Liveness& liveness,
                             PlacementId placement) {
  MERIDIAN_CHECK(ring.topology().FindPlacement(placement) != nullptr);
  api::ClusterMap map;
  map.epoch = ring.topology().epoch.value;
  const Places places = AddNodes(ring, liveness, map);
  const std::uint32_t partitions = ring.topology().partitions();
  const std::uint32_t slots = (1U << kSlotBits) / partitions;
  // All slots of a home lead to its one partition, of which other regions have no replica.
  const bool is_home = ring.topology().FindPlacement(placement)->IsHome();
  const topology::PreferenceList nobody;
  for (std::uint32_t p = 0; p < partitions && !map.nodes.empty(); ++p) {
    const auto* const list =
        ring.ListOf({placement, is_home ? ring.topology().PartitionOfHome(placement)
                                        : PartitionId{static_cast<std::uint16_t>(p)}});
    std::vector<std::uint32_t> holders = HoldersOf(list != nullptr ? *list : nobody, places, map);
    const auto last = static_cast<std::uint16_t>((p + 1) * slots - 1);
    if (!map.ranges.empty() && map.ranges.back().nodes == holders) {
      map.ranges.back().last = last;
    } else {
      map.ranges.push_back({static_cast<std::uint16_t>(p * slots), last, std::move(holders)});
    }
  }
  return map;
}

api::ClientAnswer ClusterMapAnswer(const topology::Ring& ring, const local::Liveness& liveness,
                                   const std::string& space) {
  const topology::Namespace* const found = ring.topology().FindNamespace(space);
  if (found == nullptr || ring.topology().HomeOf(*found) == nullptr) {
    if (auto objection = api::SpaceObjection(ring, space)) return std::move(*objection);
  } else if (!ring.topology().MayEnter(found->placement, ring.self().region)) {
    return api::NotHeldHere(ring, *found);
  }
  api::ClientAnswer answer;
  answer.values = {Encode(ClusterMapOf(ring, liveness, found->placement))};
  return answer;
}

}  // namespace meridian::node
