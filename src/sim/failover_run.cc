#include "sim/failover_run.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"
#include "homelog/messages.h"
#include "sim/checkers/dot_checker.h"
#include "sim/faults/disk_plan.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/member_plan.h"
#include "sim/homes/failover_plan.h"
#include "sim/homes/home_census.h"
#include "sim/homes/home_trial.h"
#include "sim/nearest_workload.h"
#include "sim/world/sim_topology.h"
#include "wan/messages/messages.h"

namespace meridian::sim {
namespace {

constexpr Duration kFailoverPoll = std::chrono::milliseconds(995);

ClusterOptions DrawClusterWithStandbys(Random& random, const RunOptions& run) {
  TopologyShape shape = DrawShape(random);
  shape.regions = 3;
  shape.nodes = std::min<std::uint32_t>(shape.nodes, 5);
  shape.racks = std::min(shape.racks, shape.nodes);
  shape.n = std::min(shape.n, shape.nodes);
  shape.pair_n = std::min(shape.pair_n, shape.nodes);
  shape.partition_bits = 4;
  if (run.shards) shape = Sharded(shape, random.Fork());
  ClusterOptions options;
  options.topology = MakeTopology(shape);
  options.origin = random.OneIn(4) ? Origin::kNew : Origin::kFinalized;
  const std::uint16_t members = random.OneIn(4) ? 2 : 3;
  AddHome(options.topology, {static_cast<std::uint16_t>(random.Between(1, members))});
  AddStandbys(options.topology, members,
              random.OneIn(4) ? topology::Survives::kNode : topology::Survives::kRegion);
  if (ReadsNearest(run) || HasCrowds(run)) options.plant = run.plant;
  if (run.cold.value_or(random.OneIn(4))) DrawColdCaches(random.Fork(), options);
  return options;
}

bool SurvivesAlone(const topology::Topology& topology) {
  const topology::Placement& home = *topology.FindPlacement(kHomePlacement);
  return home.survives == topology::Survives::kRegion && home.replicas.size() == 3;
}

// An empty region has only its clocks to tell which incarnations it has used.
Faults DrawFaultsBesideFailovers(Random& random, bool takes_disks) {
  Faults faults = DrawFaults(random);
  if (takes_disks) faults.clock_steps = faults.lost_disks = {};
  return faults;
}

Bytes WithTornEntries(const Message& message) {
  std::optional<wan::RegionHomeLog> carried = UnpackIf<wan::RegionHomeLog>(message.body);
  if (!carried) return message.body;
  const auto version = static_cast<std::uint8_t>(carried->body.at(0));
  homelog::Message inner = OrStop(DecodeVersioned<homelog::Message>(version, carried->body));
  for (homelog::Entry& entry : inner.append.entries) {
    if (entry.changes.size() > 1) entry.changes.pop_back();
  }
  carried->body = EncodeVersioned(version, inner);
  return wan::Pack(*carried);
}

class FailoverRun {
 public:
  FailoverRun(std::uint64_t seed, const RunOptions& options)
      : options_(options),
        random_(HashOf("failovers", seed)),
        trace_(options.show),
        cluster_options_(DrawClusterWithStandbys(random_, options)),
        takes_disks_(SurvivesAlone(cluster_options_.topology) && random_.OneIn(2)),
        fault_options_(DrawFaultsBesideFailovers(random_, takes_disks_)),
        member_changes_(takes_disks_ ? MemberChanges{} : DrawMemberChanges(random_)),
        dots_(cluster_options_.topology.partition_bits, violations_),
        cluster_(cluster_options_, Random(random_.Next() + options.variation), trace_, dots_),
        faults_(cluster_, fault_options_, random_.Fork()),
        members_(cluster_, member_changes_, random_.Fork()),
        failovers_(cluster_, takes_disks_, random_.Fork()),
        home_(cluster_, random_.Fork()),
        nearest_(cluster_, violations_, Random(HashOf("nearest", seed))) {
    if (options.plant == Plant::kTearEntries) cluster_.network().SetRewrite(WithTornEntries);
  }

  RunReport Go(std::uint64_t seed) {
    const Instant begin = cluster_.now();
    cluster_.StartAll();
    cluster_.RunFor(std::chrono::seconds(random_.Between(0, 3)));
    faults_.Start();
    members_.Start();
    failovers_.Start();
    if (HasCrowds(options_)) home_.FormCrowds();
    const bool reads_nearest = ReadsNearest(options_);
    reads_nearest ? nearest_.Start() : home_.Start(!fault_options_.clock_steps.is_on());
    cluster_.RunFor(options_.storm * 3 / 2);
    nearest_.Stop();
    home_.Stop();
    members_.Stop();
    failovers_.Stop();
    faults_.Heal();
    RunReport report{seed, Describe()};
    if (AwaitRest(report.figures)) reads_nearest ? nearest_.Judge() : home_.Judge(violations_);
    CheckCopiesArePrivate();
    report.violations = violations_.list();
    report.trace_hash = trace_.hash();
    report.figures.operations = report.figures.acknowledged = nearest_.judged();
    report.figures.home = home_.coverage();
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
      cluster_.RunFor(kFailoverPoll);
      figures.quiet_after = cluster_.now() - healed;
      complaint = ComplaintOfStandbys(cluster_);
      if (!complaint) complaint = home_.Complaint();
      if (!complaint) return true;
    }
    violations_.Add("restless: " + complaint.value_or(""));
    return false;
  }

  void CheckCopiesArePrivate() {
    const crdt::PartitionKey key{kHomePlacement,
                                 cluster_.topology().PartitionOfHome(kHomePlacement)};
    for (const ProcessId node : cluster_.nodes()) {
      if (!cluster_.IsUp(node) || !cluster_.ring_node(node).replica().log().Holds(key)) continue;
      const crdt::SeenVector& seen = cluster_.ring_node(node).replica().log().Seen(key);
      if (!seen.Only([&](Actor actor) { return actor.region() != node.region; }).empty())
        violations_.Add("merged: " + ToString(node) + " has rows of another region's copy");
    }
  }

  std::string Describe() const {
    const topology::Topology& topology = cluster_options_.topology;
    const topology::Placement& home = *topology.FindPlacement(kHomePlacement);
    return "a home in " + std::to_string(home.replicas.size()) + " regions of " +
           std::to_string(topology.regions.front().nodes.size()) + " nodes, N " +
           std::to_string(home.replicas.begin()->second) + ", that survives a " +
           (home.survives == topology::Survives::kRegion ? "region; " : "node; ") +
           fault_options_.ToString() + member_changes_.ToString() +
           (cluster_options_.cache.is_on() ? "; cold disks" : "") + failovers_.done();
  }

  const RunOptions& options_;
  Random random_;
  Trace trace_;
  Violations violations_;
  ClusterOptions cluster_options_;
  const bool takes_disks_;
  Faults fault_options_;
  MemberChanges member_changes_;
  DotChecker dots_;
  SimCluster cluster_;
  FaultPlan faults_;
  MemberPlan members_;
  FailoverPlan failovers_;
  HomeTrial home_;
  NearestWorkload nearest_;
};

}  // namespace

bool ReadsNearest(const RunOptions& options) {
  return options.nearest || options.plant == Plant::kNeedNoDots ||
         options.plant == Plant::kNeedNoEntries || options.plant == Plant::kFreshStandbys;
}

bool HasCrowds(const RunOptions& options) {
  return options.crowds || options.plant == Plant::kSharePops;
}

RunReport RunFailovers(std::uint64_t seed, const RunOptions& options) {
  return FailoverRun(seed, options).Go(seed);
}

}  // namespace meridian::sim
