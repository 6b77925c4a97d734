// Takes the disks of whole regions away, one region at a time (sim/rebuild_run.h).

#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/random.h"
#include "crdt/seen_vector.h"
#include "sim/world/sim_cluster.h"

namespace meridian::sim {

class RebuildPlan {
 public:
  // `cluster` must outlive this object. `unaware` is told of a region that may serve without what
  // it has promised: it was forced to, or cannot tell its snapshots from its disks.
  RebuildPlan(SimCluster& cluster, Random random, std::function<void(RegionId)> unaware)
      : cluster_(cluster), random_(random), unaware_(std::move(unaware)) {}

  void Start();
  void Stop() { is_stopped_ = true; }
  // Lists what was done.
  const std::string& ToString() const { return done_; }

 private:
  enum class Disks : std::uint8_t { kEmpty, kCopies, kSnapshots };

  void Step();
  void Strike(RegionId region, Disks disks);
  void CutOff(RegionId region);
  void Force(RegionId region);
  bool HasCaughtUp() const;
  std::vector<ProcessId> NodesOf(RegionId region) const;
  Duration DrawUpTo(Duration most);

  SimCluster& cluster_;
  Random random_;
  std::function<void(RegionId)> unaware_;
  // The region that was struck last, and what the others held when it had started again.
  RegionId struck_;
  std::map<crdt::PartitionKey, crdt::SeenVector> goal_;
  Instant struck_at_{};
  std::string done_;
  bool is_stopped_ = false;
};

}  // namespace meridian::sim
