#include "sim/return_run.h"

#include <algorithm>
#include <map>

#include "sim/checkers/dot_checker.h"
#include "sim/checkers/rest_checker.h"
#include "sim/faults/fault_plan.h"
#include "sim/ledger_workload.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

constexpr Duration kReturnPoll = std::chrono::milliseconds(995);
constexpr int kReturnsOfARun = 3;

ClusterOptions DrawReturningCluster(Random& random, const RunOptions& run) {
  TopologyShape shape = DrawShape(random);
  shape.regions = std::max<std::uint16_t>(shape.regions, 2);
  shape.nodes = random.OneIn(3) ? 1 : std::min<std::uint32_t>(shape.nodes, 5);
  shape.racks = std::min(shape.racks, shape.nodes);
  shape.n = std::min(shape.n, shape.nodes);
  shape.pair_n = std::min(shape.pair_n, shape.nodes);
  shape.partition_bits = 4;
  if (run.shards) shape = Sharded(shape, random.Fork());
  ClusterOptions options;
  options.topology = MakeTopology(shape);
  AddHome(options.topology, {1});
  options.origin = random.OneIn(2) ? Origin::kNew : Origin::kFinalized;
  options.plant = run.plant;
  return options;
}

// Any other fault could make a region silent, which a returning one is right to give up on.
Faults DrawFaultsBesideReturns(Random& random) {
  const Faults drawn = DrawFaults(random);
  Faults faults;
  faults.in_region = drawn.in_region;
  faults.between_regions = drawn.between_regions;
  faults.sync_most = drawn.sync_most;
  return faults;
}

class ReturnRun {
 public:
  ReturnRun(std::uint64_t seed, const RunOptions& options)
      : options_(options),
        random_(seed),
        trace_(options.show),
        cluster_options_(DrawReturningCluster(random_, options)),
        fault_options_(DrawFaultsBesideReturns(random_)),
        dots_(cluster_options_.topology.partition_bits, violations_),
        cluster_(cluster_options_, random_.Fork(), trace_, dots_),
        faults_(cluster_, fault_options_, random_.Fork()),
        workload_(cluster_, violations_, random_.Fork()) {}

  RunReport Go(std::uint64_t seed) {
    const Instant begin = cluster_.now();
    RunReport report{seed};
    faults_.Start();
    for (const ProcessId node : cluster_.nodes()) booted_at_[node] = cluster_.at(node).Now().wall;
    cluster_.StartAll();
    // With the other origin, an empty disk knows the format without being told, as no real one
    // does.
    if (seed % 3 == 0 && cluster_options_.origin == Origin::kNew) {
      workload_.KeepToHome({1});
      done_ += "; r1 writes no merged data";
    }
    workload_.Start();
    for (int i = 0; i < kReturnsOfARun && violations_.list().empty(); ++i) Strike(report.figures);
    faults_.Heal();
    if (AwaitRest(report.figures)) workload_.ReadAll();
    report.drawn = std::to_string(cluster_.topology().regions.size()) + " regions of " +
                   std::to_string(cluster_.topology().regions.front().nodes.size()) + " nodes; " +
                   fault_options_.ToString() + done_;
    report.violations = violations_.list();
    report.trace_hash = trace_.hash();
    report.figures.operations = workload_.sent();
    report.figures.acknowledged = workload_.acknowledged();
    report.figures.messages = cluster_.network_counters().sent;
    report.figures.virtual_time = cluster_.now() - begin;
    return report;
  }

 private:
  enum class Disks : std::uint8_t { kOwn, kSnapshots, kEmpty };

  Duration DrawUpTo(std::int64_t seconds) {
    return DrawBetween(random_, std::chrono::milliseconds(1), std::chrono::seconds(seconds));
  }

  void AwaitLoaded(RegionId region) {
    const auto loads = [&](ProcessId node) {
      return node.region == region && cluster_.ring_node(node).loading().IsLoading();
    };
    const Instant until = cluster_.now() + options_.quiet_within;
    while (std::ranges::any_of(cluster_.nodes(), loads) || !workload_.HasWrittenIn(region)) {
      if (cluster_.now() >= until) return violations_.Add("restless: a region does not serve");
      cluster_.RunFor(kReturnPoll);
    }
  }

  // Nothing can tell that the only copy of a home is a snapshot, so its region gets none.
  void Strike(RunFigures& figures) {
    const topology::Region& region = random_.Pick(cluster_.topology().regions);
    auto disks = static_cast<Disks>(random_.Below(3));
    if (disks == Disks::kSnapshots && region.id == RegionId{1}) disks = Disks::kEmpty;
    std::vector<ProcessId> nodes;
    nodes.reserve(region.nodes.size());
    for (const topology::Node& node : region.nodes)
      nodes.push_back(NodeProcess(region.id, node.id));
    for (const ProcessId node : nodes) {
      if (!cluster_.HasBackup(node) || random_.OneIn(2)) cluster_.BackUp(node);
    }
    AwaitLoaded(region.id);
    cluster_.RunFor(DrawUpTo(3));
    if (!AwaitRest(figures)) return;

    static constexpr const char* kNames[] = {" returns", " gets snapshots", " is wiped"};
    done_ += "; " + region.name + kNames[static_cast<std::size_t>(disks)];
    const bool all_hold_all =
        cluster_.topology().placements.front().replicas.at(region.id) == 3 && nodes.size() == 3;
    if (disks == Disks::kOwn && all_hold_all && random_.OneIn(2)) {
      nodes.pop_back();
      done_ += " to its last node";
    }
    const bool repeats_clocks = disks != Disks::kOwn && random_.OneIn(2);
    if (repeats_clocks) done_ += " with the same clocks";
    Stop(region.id, nodes, disks);
    figures.crashes += nodes.size();
    workload_.Pause(false);
    cluster_.RunFor(DrawUpTo(8));
    Start(region.id, nodes, disks, repeats_clocks);
    AwaitLoaded(region.id);
    cluster_.RunFor(std::chrono::seconds(2));
  }

  void Stop(RegionId region, const std::vector<ProcessId>& nodes, Disks disks) {
    for (const ProcessId gateway : cluster_.gateways()) {
      if (gateway.region == region && random_.OneIn(2)) cluster_.Crash(gateway, false);
    }
    for (const ProcessId node : nodes) {
      cluster_.Crash(node, false);
      if (disks == Disks::kSnapshots) cluster_.RestoreDisk(node);
      if (disks == Disks::kEmpty) cluster_.LoseDisk(node);
    }
  }

  // Only empty disks wait for a gateway that comes late.
  void Start(RegionId region, const std::vector<ProcessId>& nodes, Disks disks,
             bool repeats_clocks) {
    workload_.MakeDue(region);
    for (const ProcessId node : nodes) {
      cluster_.queue().After(DrawUpTo(1), [this, node, repeats_clocks] {
        SimProcess& process = cluster_.at(node);
        if (repeats_clocks) process.StepWallClock(booted_at_[node] - process.Now().wall);
        booted_at_[node] = process.Now().wall;
        cluster_.Start(node);
      });
    }
    cluster_.RunFor(disks == Disks::kEmpty ? DrawUpTo(8) : DrawUpTo(1));
    for (const ProcessId gateway : cluster_.gateways()) {
      if (!cluster_.IsUp(gateway)) cluster_.Start(gateway);
    }
    cluster_.RunFor(std::chrono::seconds(1));
  }

  // It leaves the clients paused.
  bool AwaitRest(RunFigures& figures) {
    workload_.Pause(true);
    const Instant paused = cluster_.now();
    std::optional<std::string> complaint;
    do {
      cluster_.RunFor(kReturnPoll);
      figures.quiet_after = cluster_.now() - paused;
      complaint = workload_.IsIdle() ? DifferenceOfReplicas(cluster_) : "clients still wait";
      if (!complaint) return true;
    } while (figures.quiet_after < options_.quiet_within);
    violations_.Add("restless: " + *complaint);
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
  LedgerWorkload workload_;
  std::map<ProcessId, WallTime> booted_at_;
  std::string done_;
};

}  // namespace

bool IsOfReturns(Plant plant) {
  return plant == Plant::kServeOnReturn || plant == Plant::kMintUnasked ||
         plant == Plant::kOpenLostHomes;
}

RunReport RunReturns(std::uint64_t seed, const RunOptions& options) {
  return ReturnRun(seed, options).Go(seed);
}

}  // namespace meridian::sim
