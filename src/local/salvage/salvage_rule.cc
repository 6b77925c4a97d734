#include "local/salvage/salvage_rule.h"

#include "local/salvage/salvage.h"
#include "topology/ring.h"

namespace meridian::local {

std::vector<std::string> SolePlacements(const topology::Topology& file,
                                        const DiskIdentity& identity) {
  const topology::Ring ring = RingOfSalvage(file, identity);
  std::vector<std::string> names;
  for (const crdt::PartitionKey key : ring.Partitions()) {
    const topology::PreferenceList* const list = ring.ListOf(key);
    // Without a view, it is not known which node has which partition.
    const bool may_hold = ring.IsMine(key) || !identity.view();
    if (list == nullptr || list->primaries != 1 || !may_hold) continue;
    const std::string& name = ring.topology().FindPlacement(key.placement)->name;
    if (names.empty() || names.back() != name) names.push_back(name);
  }
  return names;
}

std::optional<SalvageObstacle> ObstacleToSalvage(const DamageFacts& facts) {
  if (!facts.is_ordered && !facts.sole_placements.empty()) {
    std::string names;
    for (const std::string& name : facts.sole_placements) {
      names += (names.empty() ? "" : ", ") + name;
    }
    return SalvageObstacle{
        "this node is the only replica of " + names + " in its region, so no peer can rebuild it",
        true};
  }
  if (!facts.is_ordered && !facts.has_owner) {
    return SalvageObstacle{"nothing that is left says which node it belongs to", true};
  }
  if (!facts.is_ordered && facts.stores_kept >= kDamagedStoresMax) {
    return SalvageObstacle{
        "it was salvaged " + std::to_string(facts.stores_kept) + " times before; replace the disk",
        true};
  }
  if (facts.bytes_free < facts.bytes_needed) {
    const std::uint64_t lacking_mb = (facts.bytes_needed - facts.bytes_free - 1) / (1 << 20) + 1;
    return SalvageObstacle{"salvaging it takes " + std::to_string(lacking_mb) +
                               " MB more free space; free some, and start again",
                           false};
  }
  return std::nullopt;
}

}  // namespace meridian::local
