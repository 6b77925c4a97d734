#include "local/membership/shortage.h"

#include <algorithm>
#include <vector>

namespace meridian::local {
namespace {

// Returns the disks that answer, the roomiest first.
std::vector<Shortage> DisksByRoom(std::span<const NodeId> nodes, const Liveness& liveness) {
  std::vector<Shortage> disks;
  for (const NodeId node : nodes) {
    const Health health = liveness.HealthOf(node);
    if (liveness.IsUp(node) && !health.is_disk_hung) disks.push_back({health.room, node});
  }
  std::ranges::stable_sort(disks, {}, &Shortage::room);
  return disks;
}

}  // namespace

Shortage ShortageOfCopies(std::span<const NodeId> nodes, std::size_t needed,
                          const Liveness& liveness) {
  if (liveness.AreAllHealthy()) return {};
  const std::vector<Shortage> disks = DisksByRoom(nodes, liveness);
  const bool is_short = disks.size() >= needed && disks[needed - 1].room >= DiskRoom::kScarce;
  return is_short ? disks[needed - 1] : Shortage{};
}

Shortage ShortageOfQuorum(const topology::PreferenceList& list, const Liveness& liveness) {
  return ShortageOfCopies(std::span(list.nodes).first(list.primaries), list.primaries / 2 + 1,
                          liveness);
}

std::size_t CountWithoutRoom(const topology::Ring& ring, const Liveness& liveness) {
  if (liveness.AreAllHealthy()) return 0;
  const auto refuses_values = [&](crdt::PartitionKey key) {
    const topology::PreferenceList* const list = ring.ListOf(key);
    if (list == nullptr) return false;
    const std::vector<Shortage> disks = DisksByRoom(list->Primaries(), liveness);
    return (!disks.empty() && disks.front().room != DiskRoom::kPlenty) ||
           ShortageOfQuorum(*list, liveness).room != DiskRoom::kPlenty;
  };
  return static_cast<std::size_t>(std::ranges::count_if(ring.Partitions(), refuses_values));
}

}  // namespace meridian::local
