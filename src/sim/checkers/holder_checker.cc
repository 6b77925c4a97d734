#include "sim/checkers/holder_checker.h"

#include <algorithm>
#include <set>

#include "base/fail_stop.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {
namespace {

std::set<crdt::PartitionKey> PartitionsWithRows(const SimStorage& disk,
                                                const topology::Ring& ring) {
  std::set<crdt::PartitionKey> partitions;
  const auto note = [&](const Entry& entry) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
    partitions.insert(ring.PartitionOfToken(key.placement, key.token()));
    return true;
  };
  OrStop(disk.Scan(Column::kHint, {}, {}, note));
  OrStop(disk.Scan(Column::kData, {}, {}, note));
  return partitions;
}

void CheckHolder(const SimCluster& cluster, ProcessId holder, Violations& violations) {
  const topology::Ring& newest = cluster.ring(holder.region);
  if (!newest.HasShortLists() || !newest.HasNode({holder.number})) return;
  const auto held = PartitionsWithRows(cluster.at(holder).disk(), newest);
  for (const ProcessId asker : cluster.nodes()) {
    if (asker.region != holder.region || !cluster.at(asker).up()) continue;
    const node::RingNode& machine = cluster.ring_node(asker);
    if (machine.ring().view() != newest.view()) continue;
    for (const crdt::PartitionKey key : held) {
      if (std::ranges::count(machine.possible_holders().Of(key), NodeId{holder.number}) != 0)
        continue;
      return violations.Add("unasked: " + ToString(holder) + " has rows of partition " +
                            std::to_string(key.partition.value) + ", and " + ToString(asker) +
                            " would collect without it");
    }
  }
}

}  // namespace

void CheckPossibleHolders(const SimCluster& cluster, const EpochChecker& epochs,
                          Violations& violations) {
  for (const ProcessId holder : cluster.nodes()) {
    if (cluster.ring(holder.region).view() < epochs.NewestView(holder.region)) continue;
    if (!cluster.WasReplaced(holder)) CheckHolder(cluster, holder, violations);
  }
}

}  // namespace meridian::sim
