// The audit finds nothing: simulated disks do not rot, so whatever it would mend, at rest or in the
// storm, is a fault of the trees, of the verdicts or of the replication itself.
//
// A mend or a recount is a message, seen as it is sent; what is reported without being mended is
// asked for at rest, after every row was read from disk once more.

#pragma once

#include "sim/checkers/violations.h"
#include "sim/world/observer.h"

namespace meridian::sim {

class SimCluster;

class AuditChecker final : public Observer {
 public:
  // `violations` outlives this.
  explicit AuditChecker(Violations& violations) : violations_(violations) {}

  void OnSent(const Message& message) override;
  void OnApplied(ProcessId, const WriteBatch&) override {}
  void OnCrashed(ProcessId, Actor, const SimStorage&) override {}

  // At rest: has every node read all its rows and compare them with its peers. Runs the cluster.
  void Check(SimCluster& cluster);
  // From now on disks do rot.
  void ExpectFindings() { expects_nothing_ = false; }

 private:
  void OnMend(const Message& message);

  Violations& violations_;
  bool expects_nothing_ = true;
};

}  // namespace meridian::sim
