// A region that is away while the others delete and collect, in one run of five.
//
//     0 s    region 1 writes some keys that no client touches
//     2 s    region 3 hears no other region any more, and its clients go on
//     3 s    an operator calls it away; again each second until that is decided
//            region 1 deletes those keys, and all clocks jump by 30 days
//     19 s   its links return, while the other faults go on
//
// Nobody calls it back: the system is at rest only when it has caught up and counts again.

#pragma once

#include <optional>
#include <string>

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

struct Absence {
  Duration after{};
  Duration lasts{};  // 0: no region is away

  bool is_on() const { return lasts != Duration{}; }
  std::string ToString() const;
};

Absence DrawAbsence(Random random);

class AwayPlan {
 public:
  // The cluster outlives this.
  AwayPlan(SimCluster& cluster, Absence absence, Random random)
      : cluster_(cluster), absence_(absence), random_(random) {}

  void Start();
  void Stop() { until_ = {}; }
  // Names a region that is still away.
  std::optional<std::string> Complaint() const;

 private:
  void Step();
  void SetLinks(bool are_cut);
  void AskFirstRegion(const api::Command& command);
  void UseKeys(bool deletes);
  void CallAway();
  void StepClocks();

  SimCluster& cluster_;
  Absence absence_;
  Random random_;
  RegionId region_;
  Instant until_{};
};

}  // namespace meridian::sim
