// Checks that a node knows whether it is short of CPU time (local/membership/starvation_watch.h).
//
//     its turns have come up to 200 ms late, or more, for seven seconds    it must be starved
//     they have been on time for forty seconds                             it must not be

#pragma once

#include <map>

#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class StarvationChecker {
 public:
  // Call this about once a second.
  void Look(const SimCluster& cluster, Violations& violations);

 private:
  std::map<ProcessId, Instant> running_since_;
};

}  // namespace meridian::sim
