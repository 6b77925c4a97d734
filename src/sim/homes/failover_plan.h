// Faults of whole regions that are aimed at a home with standbys, one after the other.
//
//     a region is cut off, in one direction or both, for longer than an election takes
//     all its processes stop for as long
//     an operator moves the home
//     once in a run, where no answered write may be lost by it: a region is wiped, gets copies of
//     its old disks, or loses most of them
//
// Three of four strike the region that is the home just then.

#pragma once

#include <string>
#include <vector>

#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class FailoverPlan {
 public:
  // The cluster must outlive this object.
  FailoverPlan(SimCluster& cluster, bool takes_disks, Random random)
      : cluster_(cluster), takes_disks_(takes_disks), random_(random) {}

  void Start();
  void Stop() { is_stopped_ = true; }
  const std::string& done() const { return done_; }

 private:
  void Strike();
  void CutOff(RegionId region, Duration length);
  void StopFor(const std::vector<ProcessId>& processes, Duration length);
  void TakeDisks(RegionId region, Duration length);
  void Move(RegionId to);
  bool IsWhole() const;
  std::vector<ProcessId> ProcessesOf(RegionId region) const;

  SimCluster& cluster_;
  bool takes_disks_;
  Random random_;
  bool is_stopped_ = false;
  std::string done_;
};

}  // namespace meridian::sim
