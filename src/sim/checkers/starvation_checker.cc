#include "sim/checkers/starvation_checker.h"

#include <algorithm>

namespace meridian::sim {
namespace {

constexpr Duration kStarvingTurnTime = std::chrono::milliseconds(200);
constexpr Duration kStarvedWithin = std::chrono::seconds(7);
constexpr Duration kRecoveredWithin = std::chrono::seconds(40);

}  // namespace

void StarvationChecker::Look(const SimCluster& cluster, Violations& violations) {
  for (const ProcessId node : cluster.nodes()) {
    const SimProcess& process = cluster.at(node);
    if (!process.up() || process.paused() || !cluster.ring_node(node).replica().HasStarted()) {
      running_since_.erase(node);
      continue;
    }
    const Instant running_since = running_since_.try_emplace(node, cluster.now()).first->second;
    const Duration steady = cluster.now() - std::max(running_since, process.pace_changed_at());
    if (cluster.ring_node(node).health().is_starved) {
      if (process.turn_time() != Duration{} || steady < kRecoveredWithin) continue;
      violations.Add("starvation: " + ToString(node) + " runs on time, and is called starved");
    } else if (process.turn_time() >= kStarvingTurnTime && steady >= kStarvedWithin) {
      violations.Add("starvation: " + ToString(node) + " hardly runs, and keeps its partitions");
    }
  }
}

}  // namespace meridian::sim
