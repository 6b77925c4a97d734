// Faults that are aimed at the requests of a home. Each strikes in half of the runs.
//
//     a node crashes with a pop in flight, or just after it has delivered one
//     a request from another region arrives once more, up to a second later
//
// Both matter only within a short time, which faults at random times rarely hit.

#pragma once

#include <cstddef>

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class HomePlan {
 public:
  // The cluster must outlive this object.
  HomePlan(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start();
  void Stop();
  // The node has a pop that it should have settled within this time.
  void OnPop(ProcessId node, Duration within);

 private:
  SimCluster& cluster_;
  Random random_;
  std::size_t crashes_left_ = 0;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
