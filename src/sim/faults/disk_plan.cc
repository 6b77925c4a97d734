#include "sim/faults/disk_plan.h"

#include <algorithm>

namespace meridian::sim {

void DrawColdCaches(Random random, ClusterOptions& options) {
  using std::chrono::milliseconds;
  options.cache_seed = random.Next();
  options.cache.read_most = milliseconds(random.OneIn(3) ? random.Between(2, 40) : 1);
  options.cache.keeps = 5 * options.cache.read_most + milliseconds(random.Between(50, 500));
  options.cache.evicts_one_in = random.OneIn(2) ? random.Between(50, 500) : 0;
  options.cache.hides_misses = options.plant == Plant::kHideMisses;
  if (!random.OneIn(4)) options.row_cache_bytes = 0;
}

void PlanDiskStalls(SimCluster& cluster, Random random, Duration lasts) {
  using std::chrono::milliseconds;
  if (random.OneIn(2)) return;
  for (Duration at{}; (at += milliseconds(random.Between(500, 6000))) < lasts;) {
    SimProcess& node = cluster.at(random.Pick(cluster.nodes()));
    const auto set = random.OneIn(2) ? &SimProcess::SetStalled : &SimProcess::SetReadsHang;
    const Duration end = std::min<Duration>(lasts, at + milliseconds(random.Between(100, 4000)));
    cluster.queue().After(at, [&node, set] { (node.*set)(true); });
    cluster.queue().After(end, [&node, set] { (node.*set)(false); });
  }
}

}  // namespace meridian::sim
