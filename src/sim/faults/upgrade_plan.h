// A system of format 2 is upgraded during the other faults, and its checker.
//
//     the processes of release 0.2 are replaced, a few at a time, instead of being stopped first
//     a new process that gives up is started again, as a service manager would do
//
// No disk may change, and no process may take format 3, while a region still runs format 2. In the
// end all have format 3 without an operator, as in a new system.

#pragma once

#include <optional>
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
  // Checks that nothing has happened too early. Call this every second or so.
  void Look(Violations& violations);
  // Names a process that does not have the format that it should end with.
  std::optional<std::string> Complaint() const;

 private:
  void Step();
  void Restart(ProcessId process);
  std::vector<ProcessId> Processes() const;
  void CheckDisks(Violations& violations) const;

  SimCluster& cluster_;
  Origin origin_;
  Random random_;
  std::vector<ProcessId> to_replace_;
  std::size_t at_once_ = 1;
  bool is_final_ = false;
};

}  // namespace meridian::sim
