// Watches what gateways claim of other regions: "all that was acknowledged here until then is
// there" (wan/shipping/watermark.h).
//
//     WatermarkChecker watermarks;
//     each second:   watermarks.Look(cluster, violations);
//
// It notes what each region held by quorum. When a gateway says that a region had all of that
// moment, that region must hold it by quorum, too. Nothing is judged where a node was down since.

#pragma once

#include <deque>
#include <map>

#include "sim/checkers/held_dots.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

class WatermarkChecker {
 public:
  void Look(const SimCluster& cluster, Violations& violations);

  std::size_t judged() const { return judged_; }

 private:
  struct Noted {
    Instant at;
    HeldDots held;
  };
  // What the gateway claims that the other region holds.
  HeldDots ClaimOf(const SimCluster& cluster, ProcessId gateway,
                   const wan::RemoteRegion& remote) const;

  std::map<RegionId, std::deque<Noted>> noted_;  // oldest first
  std::size_t judged_ = 0;
};

}  // namespace meridian::sim
