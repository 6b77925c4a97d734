#include "sim/pubsub_run.h"

#include <algorithm>

#include "sim/checkers/dot_checker.h"
#include "sim/faults/fault_plan.h"
#include "sim/pubsub_workload.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

// By then every delayed row has arrived, and every request has been answered.
constexpr Duration kPubSubRestsAfter = std::chrono::seconds(35);

ClusterOptions DrawPublishingCluster(Random& random, Plant plant) {
  TopologyShape shape = DrawShape(random);
  shape.regions = 3;
  shape.nodes = std::min<std::uint32_t>(shape.nodes, 4);
  shape.racks = std::min(shape.racks, shape.nodes);
  shape.n = std::min(shape.n, shape.nodes);
  shape.pair_n = std::min(shape.pair_n, shape.nodes);
  shape.partition_bits = 3;
  ClusterOptions options;
  options.topology = MakeTopology(shape);
  options.topology.global_pubsub = true;
  AddHome(options.topology, {1});
  if (random.OneIn(2)) AddStandbys(options.topology, 3, topology::Survives::kRegion);
  options.plant = plant;
  return options;
}

Faults DrawFaultsOfPubSub(Random& random) {
  Faults faults = DrawFaults(random);
  faults.lost_disks = faults.full_disks = {};
  return faults;
}

}  // namespace

bool IsOfPubSub(Plant plant) {
  return plant >= Plant::kForgetDependencies && plant <= Plant::kKeepOldCounts;
}

RunReport RunPubSub(std::uint64_t seed, const RunOptions& options) {
  Random random(seed);
  Trace trace(options.show);
  Violations violations;
  const ClusterOptions drawn = DrawPublishingCluster(random, options.plant);
  const Faults faults = DrawFaultsOfPubSub(random);
  DotChecker dots(drawn.topology.partition_bits, violations);
  SimCluster cluster(drawn, random.Fork(), trace, dots);
  FaultPlan plan(cluster, faults, random.Fork());
  PubSubWorkload workload(cluster, violations, random.Fork());

  const Instant begin = cluster.now();
  plan.Start();
  cluster.StartAll();
  workload.Start();
  cluster.RunFor(options.storm);
  workload.Stop();
  plan.Heal();
  cluster.RunFor(kPubSubRestsAfter);
  workload.Judge();

  RunReport report{seed};
  report.drawn = "3 regions of " + std::to_string(drawn.topology.regions.front().nodes.size()) +
                 " nodes; " + faults.ToString() +
                 (drawn.topology.placements.back().HasLog() ? "; standbys" : "");
  report.violations = violations.list();
  report.trace_hash = trace.hash();
  report.figures.operations = workload.sent();
  report.figures.acknowledged = workload.confirmed();
  report.figures.crashes = plan.crashes();
  report.figures.messages = cluster.network_counters().sent;
  report.figures.virtual_time = cluster.now() - begin;
  return report;
}

}  // namespace meridian::sim
