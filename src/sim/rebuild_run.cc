#include "sim/rebuild_run.h"

#include <algorithm>

#include "sim/checkers/dot_checker.h"
#include "sim/checkers/rest_checker.h"
#include "sim/counting_workload.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/rebuild_plan.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

constexpr Duration kRebuildPoll = std::chrono::milliseconds(995);

ClusterOptions DrawRebuiltCluster(Random& random, const RunOptions& run) {
  TopologyShape shape = DrawShape(random);
  shape.regions = std::max<std::uint16_t>(shape.regions, 2);
  if (run.shards) shape = Sharded(shape, random.Fork());
  ClusterOptions options;
  options.topology = MakeTopology(shape);
  options.topology.namespaces[1].write_level = topology::WriteLevel::kGlobalQuorum;
  options.origin = random.OneIn(2) ? Origin::kNew : Origin::kFinalized;
  options.folds = {random.OneIn(2) ? 2 : SIZE_MAX, 1};
  options.plant = run.plant;
  return options;
}

// An empty region has only its clocks to tell which incarnations it has used.
Faults DrawFaultsBesideRebuilds(Random& random) {
  Faults faults = DrawFaults(random);
  faults.clock_steps = faults.lost_disks = faults.full_disks = faults.pauses = {};
  return faults;
}

class RebuildRun {
 public:
  RebuildRun(std::uint64_t seed, const RunOptions& options)
      : options_(options),
        random_(seed),
        trace_(options.show),
        cluster_options_(DrawRebuiltCluster(random_, options)),
        fault_options_(DrawFaultsBesideRebuilds(random_)),
        dots_(cluster_options_.topology.partition_bits, violations_),
        cluster_(cluster_options_, random_.Fork(), trace_, dots_),
        faults_(cluster_, fault_options_, random_.Fork()),
        workload_(cluster_, violations_, random_.Fork()),
        rebuilds_(cluster_, random_.Fork(),
                  [this](RegionId region) { workload_.checker().ForgivePromisesOf(region); }) {}

  RunReport Go(std::uint64_t seed) {
    const Instant begin = cluster_.now();
    faults_.Start();
    cluster_.StartAll();
    workload_.Start();
    rebuilds_.Start();
    cluster_.RunFor(2 * options_.storm);
    workload_.Stop();
    rebuilds_.Stop();
    faults_.Heal();
    RunReport report{seed};
    if (AwaitRest(report.figures)) workload_.ReadCounts();
    report.drawn = std::to_string(cluster_.topology().regions.size()) + " regions of " +
                   std::to_string(cluster_.topology().regions.front().nodes.size()) + " nodes; " +
                   fault_options_.ToString() + rebuilds_.ToString();
    report.violations = violations_.list();
    report.trace_hash = trace_.hash();
    report.figures.operations = workload_.sent();
    report.figures.acknowledged = workload_.acknowledged();
    report.figures.messages = cluster_.network_counters().sent;
    report.figures.crashes = faults_.crashes();
    report.figures.virtual_time = cluster_.now() - begin;
    return report;
  }

 private:
  bool AwaitRest(RunFigures& figures) {
    const Instant healed = cluster_.now();
    std::optional<std::string> complaint;
    while (figures.quiet_after < options_.quiet_within) {
      cluster_.RunFor(kRebuildPoll);
      figures.quiet_after = cluster_.now() - healed;
      complaint = workload_.IsIdle() ? DifferenceOfReplicas(cluster_) : "clients still wait";
      if (!complaint) complaint = ComplaintOfFigures(cluster_);
      if (!complaint) return true;
    }
    violations_.Add("restless: " + complaint.value_or(""));
    return false;
  }

  const RunOptions& options_;
  Random random_;
  Trace trace_;
  Violations violations_;
  ClusterOptions cluster_options_;
  Faults fault_options_;
  DotChecker dots_;
  SimCluster cluster_;
  FaultPlan faults_;
  CountingWorkload workload_;
  RebuildPlan rebuilds_;
};

}  // namespace

RunReport RunRebuilds(std::uint64_t seed, const RunOptions& options) {
  return RebuildRun(seed, options).Go(seed);
}

}  // namespace meridian::sim
