#include "topology/placement_holders.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace meridian::topology {
namespace {

// Why the region cannot hand the placement over by `next`, which does not name it as a holder.
std::optional<std::string> ObjectionToLeaving(const Topology& next, const Placement& was,
                                              const Placement& is, const Region& leaver) {
  const std::string refusal = "region " + leaver.name + " cannot give up placement " + is.name;
  if (was.IsHome() && !was.HasLog()) {
    return refusal + ", because a home cannot move without a standby; first add the other region " +
           "to its \"replicas\", with `survives: node`";
  }
  if (is.leaving != RegionId{}) {
    return refusal + " together with " + next.FindRegion(is.leaving)->name +
           "; let one region go at a time";
  }
  const bool has_heir = std::ranges::any_of(is.replicas, [&](const auto& holder) {
    return was.IsServedIn(holder.first) && Topology::Serves(*next.FindRegion(holder.first));
  });
  if (!has_heir) {
    return refusal + ", because it is the last serving region that holds it; add another one first";
  }
  const auto nodes =
      std::ranges::count_if(leaver.nodes, [](const Node& node) { return node.weight > 0; });
  if (std::cmp_less(nodes, was.replicas.at(leaver.id))) {
    return refusal + " with fewer nodes than its replication factor; take nodes out once it has";
  }
  return std::nullopt;
}

}  // namespace

void KeepReleased(const Topology& present, Topology& next) {
  for (Placement& is : next.placements) {
    const Placement* const was = present.FindPlacement(is.id);
    if (was == nullptr) continue;
    is.released = was->released;
    std::erase_if(is.released, [&](RegionId region) { return is.replicas.contains(region); });
  }
}

std::vector<std::string> KeepLeavingHolders(const Topology& present, Topology& next) {
  KeepReleased(present, next);
  std::vector<std::string> refusals;
  for (Placement& is : next.placements) {
    const Placement* const was = present.FindPlacement(is.id);
    if (was == nullptr) continue;
    for (const auto& [id, copies] : was->replicas) {
      const Region* const region = next.FindRegion(id);
      if (is.replicas.contains(id) || region == nullptr || next.IsRemoved(id)) continue;
      if (auto objection = ObjectionToLeaving(next, *was, is, *region)) {
        refusals.push_back(std::move(*objection));
        continue;
      }
      is.replicas[id] = copies;
      is.leaving = id;
    }
    const bool overtakes = was->leaving != RegionId{} && is.leaving != RegionId{} &&
                           is.leaving != was->leaving && refusals.empty();
    if (overtakes) {
      refusals.push_back("placement " + is.name + " cannot be taken back by one region and given " +
                         "up by another at once; make two changes of it");
    }
  }
  return refusals;
}

Topology WithReleased(const Topology& present, PlacementId placement) {
  Topology next = present;
  ++next.epoch.value;
  Placement& given_up = *std::ranges::find(next.placements, placement, &Placement::id);
  const RegionId region = std::exchange(given_up.leaving, {});
  given_up.replicas.erase(region);
  given_up.released.insert(std::ranges::lower_bound(given_up.released, region), region);
  return next;
}

void DropFormerHolders(const Topology& latest, Layout& layout) {
  for (Placement& placement : layout.topology.placements) {
    const Placement* const now = latest.FindPlacement(placement.id);
    if (now == nullptr) continue;
    std::erase_if(placement.replicas,
                  [&](const auto& holder) { return now->HasReleased(holder.first); });
    for (auto& [region, table] : layout.tables) {
      if (now->HasReleased(region)) table.Drop(placement.id);
    }
    placement.leaving = placement.replicas.contains(now->leaving) ? now->leaving : RegionId{};
    placement.released = now->released;
  }
}

}  // namespace meridian::topology
