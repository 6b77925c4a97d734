// Cuts that hit a sequencer in the middle of a Redis command.
//
//     a client sends a command ──> within its usual latency, a primary of the key loses its links
//
// A batch is between its vote and its write for only a few milliseconds, so faults at random times
// rarely find it there. The primary loses all its peers, which forces a takeover, or only one of
// them, which lets two sequencers compete for the others.

#pragma once

#include <string>

#include "base/bytes.h"
#include "base/random.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class SequencerPlan {
 public:
  // It strikes in half of the runs. The cluster must outlive this object.
  SequencerPlan(SimCluster& cluster, Random random, std::string space = "last");

  // A command on this key of the namespace was just sent, and should take about `latency`.
  void OnCommand(RegionId region, const Bytes& key, Duration latency);
  void Stop() { next_ = kNever; }

 private:
  void Strike(RegionId region, const Bytes& key, Duration length);

  SimCluster& cluster_;
  Random random_;
  const std::string space_;
  Instant next_;  // No cut is planned before this.
};

}  // namespace meridian::sim
