// An upgrade during the other faults, and its checker.
//
//     processes of the previous release are replaced, a few at a time; some are taken back once
//     an operator asks for `finalize` again and again, long before all are replaced
//
// In some runs the operator never asks, and the system must keep its format whatever disks it
// loses. A new system needs no operator. The plan goes on after the healing, until it has ended.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// One run in six upgrades, and one in six begins as a new system.
Origin DrawOrigin(Random random);

class UpgradePlan {
 public:
  // The cluster must outlive this object.
  UpgradePlan(SimCluster& cluster, Origin origin, Random random)
      : cluster_(cluster), origin_(origin), random_(random) {}

  void Start();
  // Checks that nobody has the newest format too early. Call this every second or so.
  void Look(Violations& violations);
  // Names a process that does not have the format that it should end with.
  std::optional<std::string> Complaint() const;

 private:
  void Step();
  void Replace(ProcessId process, bool is_previous);
  std::vector<ProcessId> Processes() const;
  bool HasLostEveryDisk() const;
  bool IsAnyProcessFinal() const;

  SimCluster& cluster_;
  Origin origin_;
  Random random_;
  std::vector<ProcessId> to_replace_;
  std::size_t at_once_ = 1;
  int rollbacks_ = 0;
  bool finalizes_ = false;
  bool is_final_ = false;
  bool was_confirmed_ = false;  // The operator has been told of success.
  std::set<RegionId> ever_away_;
};

}  // namespace meridian::sim
