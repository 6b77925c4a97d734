// Races between regions in which the winner expires before the loser arrives.
//
//     one region writes a key of policy `lww`, without a TTL
//     a moment later another region writes it too, with a short one
//     meanwhile the network drops rows of that key from the first region, for some seconds
//
// Everything else gets through, as on a link with a backlog, so collection goes on. The twin
// checker judges the outcome. Each race also writes a value whose TTL outlasts the run, so that the
// audits have such values to compare through all faults.

#pragma once

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class ExpiryPlan {
 public:
  // The cluster must outlive this object.
  ExpiryPlan(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start();
  void Stop() { is_on_ = false; }

 private:
  void Race();

  SimCluster& cluster_;
  Random random_;
  bool is_on_ = false;
  int races_ = 0;
};

}  // namespace meridian::sim
