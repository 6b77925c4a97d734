// Watches what gateways claim of other regions: "all that was acknowledged here until then is
// there" (wan/watermark.h).
//
//     WatermarkChecker watermarks;
//     each second:   watermarks.Look(cluster, violations);
//
// It notes what each region held by quorum. When a gateway says that a region had all of that
// moment, that region must hold it by quorum, too. Nothing is judged where a node was down since,
// nor in the first seconds of a new view: who has just become a primary may still lack what was
// acknowledged by those before it while it was being filled, and catches up.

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

  struct View {
    std::uint64_t number = 0;
    Instant since;
  };
  static constexpr Duration kCatchesUp = std::chrono::seconds(5);

  std::map<RegionId, std::deque<Noted>> noted_;  // oldest first
  std::map<RegionId, View> views_;
  std::size_t judged_ = 0;
};

}  // namespace meridian::sim
