#include "sim/checkers/held_dots.h"

#include <algorithm>

#include "crdt/settled.h"

namespace meridian::sim {
namespace {

bool CanBeTold(const SimCluster& cluster, const topology::Ring& ring, RegionId region) {
  if (cluster.DisksReplaced(region) != 0 || ring.stage() != topology::Stage::kStable) return false;
  return std::ranges::all_of(ring.Nodes(), [&](NodeId node) {
    const SimProcess& process = cluster.at(NodeProcess(region, node));
    return process.up() &&
           cluster.ring_node(NodeProcess(region, node)).ring().view() == ring.view();
  });
}

}  // namespace

std::optional<HeldDots> HeldBy(const SimCluster& cluster, RegionId region) {
  const topology::Ring& ring = cluster.ring(region);
  if (!ring.IsKnown() || !CanBeTold(cluster, ring, region)) return std::nullopt;
  HeldDots held;
  for (const topology::Placement& placement : ring.topology().placements) {
    if (!placement.replicas.contains(region)) continue;
    for (std::uint32_t p = 0; p < ring.topology().partitions(); ++p) {
      const crdt::PartitionKey key{placement.id, {static_cast<std::uint16_t>(p)}};
      std::vector<const crdt::SeenVector*> seen;
      for (const NodeId node : ring.ListOf(key)->Primaries()) {
        const local::PartitionLog& log =
            cluster.ring_node(NodeProcess(region, node)).replica().log();
        if (!log.Holds(key) || log.IsIncomplete(key)) return std::nullopt;
        seen.push_back(&log.Seen(key));
      }
      held[key] = crdt::HeldBy(seen, seen.size() / 2 + 1);
    }
  }
  return held;
}

std::optional<std::string> LackIn(const HeldDots& held, const HeldDots& wanted) {
  for (const auto& [key, dots] : wanted) {
    const auto there = held.find(key);
    if (there == held.end()) continue;
    const crdt::SeenVector lacking = dots.Without(there->second);
    if (lacking.empty()) continue;
    return "partition " + std::to_string(key.partition.value) + " of placement " +
           std::to_string(key.placement.value) + " lacks [" + lacking.ToString() + "]";
  }
  return std::nullopt;
}

}  // namespace meridian::sim
