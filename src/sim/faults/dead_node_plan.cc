#include "sim/faults/dead_node_plan.h"

#include <cstdint>

namespace meridian::sim {

void PlanDeadNode(SimCluster& cluster, Random random, Duration storm) {
  const auto whole = static_cast<std::uint64_t>(Milliseconds(storm));
  const ProcessId node = random.Pick(cluster.nodes());
  const std::chrono::milliseconds dies(random.Between(0, whole / 4));
  const std::chrono::milliseconds returns(random.Between(whole * 2 / 3, whole));
  cluster.queue().After(dies, [&cluster, node] {
    if (cluster.IsUp(node)) cluster.Crash(node, false);
  });
  cluster.queue().After(returns, [&cluster, node] {
    if (!cluster.IsUp(node)) cluster.Start(node);
  });
}

}  // namespace meridian::sim
