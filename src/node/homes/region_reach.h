// Which other regions a node's gateways have reached lately, so that a node that is cut off from a
// home need not let each command wait for it.

#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "base/time.h"
#include "topology/ring.h"

namespace meridian::node {

class RegionReach {
 public:
  // A failover takes less, and so stays a mere delay.
  static constexpr Duration kOutOfReachAfter = std::chrono::seconds(15);

  // `ring` must outlive this object.
  explicit RegionReach(const topology::Ring& ring) : ring_(ring) {}

  // Call this often. A region counts as reached when it is first seen in the topology, and while
  // the system has a format in which gateways do not tell.
  void Tick(Instant now) {
    if (now < next_look_) return;
    next_look_ = now + std::chrono::seconds(1);
    if (!ring_.Supports(Capability::kPrefixes)) reached_at_.clear();
    for (const topology::Region& region : ring_.topology().regions)
      reached_at_.try_emplace(region.id, now);
  }
  void OnReached(Instant now, const std::vector<RegionId>& regions) {
    for (const RegionId region : regions) reached_at_[region] = now;
  }

  // Whether the home has other regions, and none of them has been reached for that time.
  bool IsCutOffFrom(Instant now, const topology::Placement& home) const {
    const auto is_reached = [&](const auto& holder) {
      const auto last = reached_at_.find(holder.first);
      return holder.first != ring_.self().region &&
             (last == reached_at_.end() || now - last->second < kOutOfReachAfter);
    };
    const bool has_others = home.replicas.size() > home.replicas.count(ring_.self().region);
    return has_others && std::ranges::none_of(home.replicas, is_reached);
  }

 private:
  const topology::Ring& ring_;
  std::map<RegionId, Instant> reached_at_;
  Instant next_look_{};
};

}  // namespace meridian::node
