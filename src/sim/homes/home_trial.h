// The part of a run that is about its home: the clients, and the checkers of this folder. If the
// topology has no home, it does nothing.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/homes/home_coverage.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class HomeTrial {
 public:
  // The cluster must outlive this object.
  HomeTrial(SimCluster& cluster, Random random);
  ~HomeTrial();

  // This is that of HomeWorkload. Requires a home.
  void FormCrowds();
  // Keys expire only if all clocks agree throughout the run.
  void Start(bool clocks_agree);
  // The faults end now, and no further commands are sent.
  void Stop();
  // Says why the home is not at rest. Clients that wait without a timeout are given elements,
  // so each has to be woken in the end. Requires that the replicas agree.
  std::optional<std::string> Complaint();
  // Requires a cluster at rest, and lets it run.
  void Judge(Violations& violations);

  const HomeCoverage& coverage() const { return coverage_; }
  std::string ToString() const;

 private:
  struct Parts;

  void Look();

  SimCluster& cluster_;
  std::unique_ptr<Parts> parts_;
  HomeCoverage coverage_;
};

}  // namespace meridian::sim
