#include "sim/outages/outage_run.h"

#include "base/hash.h"
#include "sim/checkers/dot_checker.h"
#include "sim/faults/faults.h"
#include "sim/outages/status_checker.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

constexpr Duration kBetweenSteadyCommands = std::chrono::seconds(1);
constexpr int kSecondsBeforeAnOutage = 5;

// Every command finds its rows on the disk, so a disk that hangs is needed at once.
ClusterOptions DrawClusterForOutages(Random& random, Plant plant) {
  TopologyShape shape{.partition_bits = 4};
  shape.nodes = random.Pick(std::vector<std::uint32_t>{1, 1, 3, 3, 4});
  shape.n = shape.pair_n = std::min(shape.nodes, 3U);
  ClusterOptions options;
  options.topology = MakeTopology(shape);
  options.plant = plant;
  options.cut_interval = std::chrono::seconds(10);
  options.line_beat = options.cut_interval / 2;
  options.cache.keeps = std::chrono::milliseconds(random.Between(100, 500));
  options.row_cache_bytes = 0;
  const auto members = static_cast<std::uint16_t>(random.OneIn(2) ? 3 : random.Between(1, 2));
  AddHome(options.topology, {static_cast<std::uint16_t>(random.Between(1, members))});
  const bool survives_region = members > 1 && !random.OneIn(3);
  if (members > 1 || random.OneIn(2))
    AddStandbys(options.topology, members,
                survives_region ? topology::Survives::kRegion : topology::Survives::kNode);
  return options;
}

bool IsOfLinks(Plant plant) {
  return plant == Plant::kTrustLinks || plant == Plant::kKeepFuture ||
         plant == Plant::kExpectFastLinks;
}

std::string DescribeForOutages(const topology::Topology& topology) {
  const topology::Placement& home = *topology.FindPlacement(kHomePlacement);
  return "regions of " + std::to_string(topology.regions.front().nodes.size()) +
         " nodes; a home in r" + std::to_string(home.home.value) + " of " +
         std::to_string(home.replicas.size()) +
         (!home.HasLog()                                 ? ""
          : home.survives == topology::Survives::kRegion ? ", that survives a region"
                                                         : ", that survives a node");
}

}  // namespace

bool IsOfOutages(Plant plant) {
  return plant == Plant::kHideHealth || plant == Plant::kHideProblems ||
         plant == Plant::kUnfitStandbys || plant == Plant::kTrustHearing || IsOfLinks(plant);
}

RunReport RunOutages(std::uint64_t seed, const RunOptions& options) {
  using std::chrono::microseconds;
  using std::chrono::milliseconds;
  const bool of_links = options.links || IsOfLinks(options.plant);
  Random random(HashOf(of_links ? "links" : "outages", seed));
  Trace trace(options.show);
  Violations violations;
  const ClusterOptions drawn = DrawClusterForOutages(random, options.plant);
  DotChecker dots(drawn.topology.partition_bits, violations);
  SimCluster cluster(drawn, Random(random.Next() + options.variation), trace, dots);
  const Duration far = DrawBetween(random, milliseconds(5), milliseconds(100));
  cluster.network().SetQuality({microseconds(100), microseconds(600)}, {far, far + far / 10});
  OutagePlan plan(cluster, random.Fork(), of_links);
  SteadyClients clients(cluster, violations, random.Fork(), of_links);
  StatusChecker checker(cluster, plan, clients, violations);
  const auto step = [&] {
    clients.SendAll();
    cluster.RunFor(kBetweenSteadyCommands);
  };
  const Instant began = cluster.now();
  cluster.StartAll();
  for (int i = 0; i < kSecondsBeforeAnOutage; ++i) step();
  cluster.queue().After(DrawBetween(random, {}, random.OneIn(2) ? far : milliseconds(5)),
                        [&] { plan.Strike(); });
  for (const Instant until = cluster.now() + options.storm;
       cluster.now() < until && violations.empty();) {
    step();
    checker.CheckFailures();
  }
  if (violations.empty()) checker.CheckReadiness();
  plan.Heal();
  const Instant healed_at = cluster.now();
  std::optional<std::string> complaint;
  do {
    step();
    complaint = checker.Complaint(healed_at);
  } while (complaint && cluster.now() - healed_at < StatusChecker::kServedAgainWithin);
  complaint ? violations.Add(*complaint) : checker.CheckClockIsRight();
  RunReport report{seed, DescribeForOutages(drawn.topology) + plan.ToString(), violations.list(),
                   trace.hash()};
  report.figures.operations = report.figures.acknowledged = clients.served();
  report.figures.messages = cluster.network_counters().sent;
  report.figures.quiet_after = cluster.now() - healed_at;
  report.figures.virtual_time = cluster.now() - began;
  return report;
}

}  // namespace meridian::sim
