// A system of an earlier release is upgraded during the other faults, and its checker.
//
//     the processes are replaced a few at a time, also on old disks, where they should be stopped
//     a new process that gives up is started again, as a service manager would do
//     in a system of format 5, an operator keeps trying to finalize, also far too early
//
// No disk may change, and no process may take format 5, while a region still runs a retired format.
// None may take the newest format unasked, or while a process that takes part runs an earlier
// release. In the end all have the format that any of them knows.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

// Of six runs, one upgrades from format 2, one from format 3 to 5, and one begins as a new system.
Origin DrawOrigin(Random random);

class UpgradePlan {
 public:
  // The cluster must outlive this object.
  UpgradePlan(SimCluster& cluster, Origin origin, Random random)
      : cluster_(cluster), origin_(origin), random_(random) {}

  void Start();
  // Checks that nothing has happened too early. Call this every second or so.
  void Look(Violations& violations);
  // Names a process that does not have the format that it should end with.
  std::optional<std::string> Complaint() const;

 private:
  bool IsRolling() const { return origin_ == Origin::kFormat5; }
  void Step();
  void Finalize(int tries_left);
  void LookAtOldDisks(Violations& violations);
  void LookAtFinalizing(Violations& violations);
  void Restart(ProcessId process);
  std::vector<ProcessId> Processes() const;
  void CheckDisks(Violations& violations) const;

  SimCluster& cluster_;
  Origin origin_;
  Random random_;
  std::vector<ProcessId> to_replace_;
  // These were away when the format rose. They can learn the format before they learn that.
  std::set<RegionId> unasked_;
  std::size_t at_once_ = 1;
  bool has_opened_disks_ = false;
  bool is_finalized_ = false;  // The operator has been told so.
};

}  // namespace meridian::sim
