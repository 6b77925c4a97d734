// Watches hinted handoff after all faults have been healed: no hint is dropped before enough
// primaries have what is in it, and none stays once all of them have.
//
//     HintChecker hints;
//     after the healing, now and again:   hints.Look(cluster, violations);
//
// A primary "has" a hint when the hint's dots are in its seen vector. The rest checker says whether
// hints are left at rest.

#pragma once

#include <map>
#include <optional>
#include <utility>

#include "local/hints/hint_store.h"
#include "sim/checkers/violations.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class HintChecker {
 public:
  // Requires that nobody crashes between two looks.
  void Look(SimCluster& cluster, Violations& violations);

  // Hints that were there at any look.
  std::size_t seen() const { return seen_; }

 private:
  struct Known {
    Bytes bytes;
    Instant delivered = kNever;  // when all primaries were first seen to have it
  };
  using Kept = std::map<std::pair<ProcessId, Bytes>, Known>;

  Kept kept_;
  std::optional<Instant> first_look_;
  Instant last_look_{};
  std::size_t seen_ = 0;
};

}  // namespace meridian::sim
