// Revokes tokens at random nodes during the faults, and checks what becomes of the acknowledged
// ones.
//
//     forgotten   the node that acknowledged a revocation lacks it or its event, on the same disk
//     at rest     every process has each of them, and all have the same audit log

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/random.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class RevocationChecker {
 public:
  // The cluster must outlive this object.
  RevocationChecker(SimCluster& cluster, Random random) : cluster_(cluster), random_(random) {}

  void Start();
  void Stop() { is_on_ = false; }
  void Look(Violations& violations) const;
  // Returns what has not yet reached every process.
  std::optional<std::string> Complaint() const;
  std::size_t acknowledged() const { return acknowledged_.size(); }

 private:
  struct Revocation {
    ProcessId node;
    std::string token_id;
  };

  std::vector<ProcessId> Members() const;
  std::optional<std::string> Lack(ProcessId process, const Revocation& revocation) const;

  SimCluster& cluster_;
  Random random_;
  bool is_on_ = false;
  std::size_t asked_ = 0;
  std::vector<Revocation> acknowledged_;
};

}  // namespace meridian::sim
