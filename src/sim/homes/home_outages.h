// The faults after which a home promises less: a client's node has died or left the ring, or a
// minute has passed on the home's clocks while the node could not reach it.
//
// It knows what was done to the cluster and which nodes are loading, and nothing of the home
// itself.

#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sim/homes/home_history.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

struct HomeOutages {
  // Has to be called often throughout the run.
  void Look(const SimCluster& cluster);

  // Whether that start of the node has ended, or it has been outside its ring since then.
  bool IsGone(ProcessId node, std::uint64_t start, Instant since) const;
  // Whether the home may have put back what this pop has delivered.
  bool MayRedeliver(const HomeOp& pop) const;
  // Whether this write may have been answered as perhaps done.
  bool MayGiveUp(const HomeOp& write) const;

  Instant healed_at = kNever;
  Instant last_loading{};  // A node of the home's region was still fetching its data then.
  std::map<std::pair<ProcessId, std::uint64_t>, Instant> died_at{};  // These are keyed by start.
  std::map<ProcessId, Instant> last_outside{};
  // The wall clocks of the home's region have been between these two, less the virtual time.
  Duration clock_least = Duration::max();
  Duration clock_most = Duration::min();
};

}  // namespace meridian::sim
