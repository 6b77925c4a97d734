#include "cli/transfer/slot_walk.h"

#include <algorithm>
#include <sstream>

#include "base/cluster_slot.h"
#include "base/hash.h"

namespace meridian::cli {

SlotWalk::SlotWalk(ByteView nodes, const Bytes& cursor)
    : masters_(PrimariesIn(nodes)), starts_over_(cursor != "0") {
  std::erase_if(masters_, [](const ClusterPrimary& one) { return one.slots.empty(); });
  std::ostringstream map;
  for (const ClusterPrimary& one : masters_) {
    map << ' ' << one.id;
    for (const auto& [first, last] : one.slots) map << ' ' << first << '-' << last;
  }
  map_ = std::to_string(HashOf(map.str()));
  for (std::size_t place = 0; place < masters_.size(); ++place) {
    if (!cursor.starts_with(PrefixOf(place))) continue;
    place_ = place;
    master_cursor_ = cursor.substr(PrefixOf(place).size());
    starts_over_ = false;
  }
}

// Under `redis_cluster: true`, a master also lists the keys of the others.
KeyPageOfStore SlotWalk::Continue(KeyPageOfStore page) const {
  std::erase_if(page.keys, [&](const Bytes& key) {
    return std::ranges::none_of(master().slots, [slot = SlotOf(key)](const auto& range) {
      return range.first <= slot && slot <= range.second;
    });
  });
  const std::size_t next = page.cursor == "0" ? place_ + 1 : place_;
  if (next < masters_.size()) page.cursor.insert(0, PrefixOf(next));
  return page;
}

}  // namespace meridian::cli
