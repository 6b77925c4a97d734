#include "sim/moves/move_run.h"

#include <algorithm>

#include "sim/checkers/dot_checker.h"
#include "sim/checkers/rest_checker.h"
#include "sim/faults/fault_plan.h"
#include "sim/moves/move_topology.h"
#include "sim/moves/move_workload.h"
#include "topology/topology_writer.h"

namespace meridian::sim {
namespace {

constexpr Duration kCalmOneWay = std::chrono::milliseconds(40);
constexpr Duration kMovePoll = std::chrono::milliseconds(495);

KeyDivision DrawDivision(Random& random, bool is_calm) {
  KeyDivision division{.merges_rest = random.OneIn(5),
                       .merge = is_calm ? topology::Merge::kLoose : topology::Merge::kStrict};
  for (KeyDivision::Place& place : division.prefixes)
    place = static_cast<KeyDivision::Place>(random.Below(5) / 2);
  return division;
}

ClusterOptions DrawMovingCluster(Random& random, const KeyDivision& division,
                                 const RunOptions& run) {
  TopologyShape shape = DrawShape(random);
  shape.nodes = random.OneIn(3) ? 1 : std::min<std::uint32_t>(shape.nodes, 4);
  shape.racks = std::min(shape.racks, shape.nodes);
  shape.partition_bits = 4;  // A file can give no fewer.
  shape.n = shape.nodes < 3 ? 1 : 3;
  shape.pair_n = std::min(shape.pair_n, shape.nodes);
  if (run.shards) shape = Sharded(shape, random.Fork());
  const RegionId home{static_cast<std::uint16_t>(random.Between(1, shape.regions))};
  const bool has_standbys = shape.regions == 3 && !random.OneIn(3);
  ClusterOptions options;
  options.topology = MakeDividedTopology(
      shape, home, has_standbys ? topology::Survives::kRegion : topology::Survives::kUnset,
      division);
  options.plant = run.plant;
  return options;
}

// A move needs all nodes, so these faults come seldom, and others are aimed at its terms.
Faults DrawFaultsBesideMoves(Random& random, bool is_calm) {
  Faults faults = DrawFaults(random);
  if (is_calm) {
    return {.in_region = {std::chrono::microseconds(100), std::chrono::microseconds(500)},
            .between_regions = {kCalmOneWay, kCalmOneWay}};
  }
  faults.clock_steps = faults.lost_disks = faults.full_disks = {};
  for (Recurring* const fault :
       {&faults.node_cuts, &faults.region_cuts, &faults.node_crashes, &faults.gateway_crashes,
        &faults.blackouts, &faults.pauses, &faults.slowness}) {
    fault->every *= 10;
    fault->lasts = std::min<Duration>(fault->lasts, std::chrono::seconds(8));
  }
  return faults;
}

class MoveRun {
 public:
  MoveRun(std::uint64_t seed, const RunOptions& options)
      : options_(options),
        is_calm_(seed % 4 == 0),
        random_(seed),
        trace_(options.show),
        division_(DrawDivision(random_, is_calm_)),
        cluster_options_(DrawMovingCluster(random_, division_, options)),
        fault_options_(DrawFaultsBesideMoves(random_, is_calm_)),
        dots_(cluster_options_.topology.partition_bits, violations_),
        cluster_(cluster_options_, random_.Fork(), trace_, dots_),
        faults_(cluster_, fault_options_, random_.Fork()),
        workload_(cluster_, violations_, random_.Fork(),
                  is_calm_ ? std::optional(2 * kCalmOneWay) : std::nullopt) {}

  RunReport Go(std::uint64_t seed) {
    const Instant begin = cluster_.now();
    RunReport report{seed};
    cluster_.StartAll();
    cluster_.RunFor(std::chrono::seconds(3));
    workload_.Prepare();
    faults_.Start();
    workload_.Start();
    if (!is_calm_) AimAtTerms();
    for (const Instant end = cluster_.now() + options_.storm; cluster_.now() < end;) {
      Edit();
      cluster_.RunFor(
          DrawBetween(random_, std::chrono::milliseconds(100), std::chrono::seconds(4)));
    }
    is_healed_ = true;
    if (!is_calm_) faults_.Heal();
    if (AwaitEnd(report.figures)) workload_.CheckAtRest();
    report.drawn = std::to_string(cluster_.topology().regions.size()) + " regions of " +
                   std::to_string(cluster_.topology().regions.front().nodes.size()) + " nodes; " +
                   (is_calm_ ? "no faults" : fault_options_.ToString()) + "; " +
                   std::to_string(cluster_.ring({1}).topology().committed_moves) + " moves, " +
                   std::to_string(taken_back_) + " taken back";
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
  void AimAtTerms() {
    if (is_healed_) return;
    cluster_.queue().After(std::chrono::milliseconds(10), [this] { AimAtTerms(); });
    const std::optional<topology::KeyMove>& move = cluster_.ring({1}).topology().key_move;
    if (!move || std::exchange(term_, move->term) == move->term) return;
    if (!random_.OneIn(move->stage == topology::KeyMove::Stage::kHolding ? 2 : 4)) return;
    cluster_.queue().After(DrawBetween(random_, {}, std::chrono::milliseconds(500)), [this] {
      const Duration lasts = DrawBetween(random_, std::chrono::milliseconds(20),
                                         std::chrono::milliseconds(random_.OneIn(4) ? 8000 : 1000));
      if (!is_healed_) random_.OneIn(2) ? Kill(lasts) : Cut(lasts);
    });
  }

  void Kill(Duration lasts) {
    const bool hits_node = cluster_.gateways().empty() || !random_.OneIn(4);
    const ProcessId process = random_.Pick(hits_node ? cluster_.nodes() : cluster_.gateways());
    if (!cluster_.IsUp(process)) return;
    cluster_.Crash(process, false);
    cluster_.queue().After(lasts, [this, process] {
      if (!cluster_.IsUp(process)) cluster_.Start(process);
    });
  }

  // A region hears no other, or no other hears it, or both.
  void Cut(Duration lasts) {
    const RegionId region = random_.Pick(cluster_.topology().regions).id;
    const std::uint64_t ways = random_.Between(1, 3);
    for (const ProcessId from : cluster_.gateways()) {
      for (const ProcessId to : cluster_.gateways()) {
        const std::uint64_t way =
            (from.region == region ? 1U : 0U) + (to.region == region ? 2U : 0U);
        if (way == 3 || (way & ways) == 0) continue;
        cluster_.network().Cut(from, to);
        cluster_.queue().After(lasts, [this, from, to] { cluster_.network().Join(from, to); });
      }
    }
  }

  void Edit() {
    const ProcessId node = NodeProcess({1}, random_.Pick(cluster_.topology().regions[0].nodes).id);
    if (!cluster_.IsUp(node)) return;
    const topology::Topology& present = cluster_.ring_node(node).ring().topology();
    const bool takes_back = present.key_move && random_.OneIn(12);
    const bool reweights = !is_calm_ && !takes_back && random_.OneIn(10);
    if (present.key_move && !takes_back && !reweights) return;
    const KeyDivision wanted = takes_back  ? former_
                               : reweights ? division_
                                           : DrawDivision(random_, is_calm_);
    topology::Topology next = WithDivision(present, wanted);
    if (reweights) {
      next.regions[random_.Below(next.regions.size())].nodes[0].weight =
          static_cast<std::uint32_t>(random_.Between(20, 200));
    }
    cluster_.Ask(node, api::ApplyTopology{next.epoch.value, topology::WriteTopology(next)},
                 [=, this](const api::ClientAnswer& answer) {
                   trace_.Add(cluster_.now(), "the operator's edit: " + answer.message);
                   if (answer.status != api::Status::kOk || reweights) return;
                   former_ = std::exchange(division_, wanted);
                   taken_back_ += takes_back ? 1 : 0;
                 });
  }

  // Clients go on until the move has ended, so that it has to end under load.
  bool AwaitEnd(RunFigures& figures) {
    const auto knows_move = [this](ProcessId node) {
      const topology::Topology& own = cluster_.ring_node(node).ring().topology();
      return own.key_move || own.epoch != cluster_.ring({1}).topology().epoch;
    };
    const Instant healed = cluster_.now();
    std::optional<std::string> complaint;
    do {
      cluster_.RunFor(kMovePoll);
      figures.quiet_after = cluster_.now() - healed;
      complaint = "the move does not end";
      if (std::ranges::any_of(cluster_.nodes(), knows_move)) continue;
      workload_.Stop();
      complaint = workload_.IsIdle() ? DifferenceOfReplicas(cluster_) : "clients still wait";
      if (!complaint) return true;
    } while (figures.quiet_after < options_.quiet_within);
    violations_.Add("restless: " + *complaint);
    return false;
  }

  const RunOptions& options_;
  const bool is_calm_;
  Random random_;
  Trace trace_;
  Violations violations_;
  KeyDivision division_;
  KeyDivision former_ = division_;
  ClusterOptions cluster_options_;
  Faults fault_options_;
  DotChecker dots_;
  SimCluster cluster_;
  FaultPlan faults_;
  MoveWorkload workload_;
  int taken_back_ = 0;
  std::uint64_t term_ = 0;
  bool is_healed_ = false;
};

}  // namespace

bool IsOfMoves(Plant plant) {
  return plant == Plant::kForgetChanges || plant == Plant::kHideRestarts ||
         plant == Plant::kSkipDrain;
}

RunReport RunMoves(std::uint64_t seed, const RunOptions& options) {
  return MoveRun(seed, options).Go(seed);
}

}  // namespace meridian::sim
