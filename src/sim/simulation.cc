#include "sim/simulation.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "base/hash.h"
#include "crdt/types/counter.h"
#include "sim/checkers/dot_checker.h"
#include "sim/checkers/feed_checker.h"
#include "sim/checkers/held_writes.h"
#include "sim/checkers/hint_checker.h"
#include "sim/checkers/history_checker.h"
#include "sim/checkers/holder_checker.h"
#include "sim/checkers/hole_checker.h"
#include "sim/checkers/key_index_checker.h"
#include "sim/checkers/order_checker.h"
#include "sim/checkers/owner_checker.h"
#include "sim/checkers/redis_rest_checker.h"
#include "sim/checkers/refusal_checker.h"
#include "sim/checkers/region_checker.h"
#include "sim/checkers/rest_checker.h"
#include "sim/checkers/revocation_checker.h"
#include "sim/checkers/starvation_checker.h"
#include "sim/checkers/summary_checker.h"
#include "sim/checkers/type_checker.h"
#include "sim/checkers/verdict_checker.h"
#include "sim/checkers/watchers.h"
#include "sim/checkers/watermark_checker.h"
#include "sim/failover_run.h"
#include "sim/faults/away_plan.h"
#include "sim/faults/dead_node_plan.h"
#include "sim/faults/disk_plan.h"
#include "sim/faults/expiry_plan.h"
#include "sim/faults/fault_plan.h"
#include "sim/faults/member_plan.h"
#include "sim/faults/region_plan.h"
#include "sim/faults/upgrade_plan.h"
#include "sim/homes/home_trial.h"
#include "sim/moves/move_run.h"
#include "sim/order_workload.h"
#include "sim/outages/outage_run.h"
#include "sim/pair_workload.h"
#include "sim/pubsub_run.h"
#include "sim/rebuild_run.h"
#include "sim/redis_workload.h"
#include "sim/return_run.h"
#include "sim/sketch_workload.h"
#include "sim/type_workload.h"
#include "sim/workload.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {
namespace {

using std::chrono::seconds;

constexpr Duration kPoll = std::chrono::milliseconds(995);

// In one run of three counters are folded as soon as they can be, and in the others never.
bool Sweeps(std::uint64_t seed, Plant plant) {
  return HashOf("sweeps", seed) % 3 == 0 || plant == Plant::kCloseInOneRound;
}

Origin OriginOf(std::uint64_t seed, Plant plant) {
  if (plant == Plant::kFinalizeEarly) return Origin::kFormat2;
  if (plant == Plant::kFinalizeBeside05) return Origin::kFormat5;
  return plant == Plant::kNothing ? DrawOrigin(Random(HashOf("origin", seed))) : Origin::kFinalized;
}

// In one run of four, values expire while older writes are on their way.
bool RacesExpiry(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing ? HashOf("races", seed) % 4 == 0 : plant == Plant::kEraseAtCut;
}

// In one run of four, garbage collection leaves dead nodes out without waiting for a budget.
bool LeavesNodesOut(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing && HashOf("dead nodes", seed) % 4 == 0;
}

// In one run of three, regions race by the table of concurrent pairs.
bool RacesPairs(std::uint64_t seed, Plant plant) {
  if (plant == Plant::kNothing) return HashOf("pairs", seed) % 3 == 0;
  return plant == Plant::kExpireByCopy || plant == Plant::kSetScores ||
         plant == Plant::kWriteResults;
}

// In one run of three, the namespace "last" has a change feed.
bool HasFeed(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing ? HashOf("feed", seed) % 3 == 0 : plant == Plant::kHideMembers;
}

bool HasRedisClients(std::uint64_t seed, Plant plant) {
  if (plant == Plant::kNothing) return HashOf("has redis", seed) % 3 == 0;
  return plant == Plant::kHidePromises || plant == Plant::kHideSeen ||
         plant == Plant::kHideReceipts || plant == Plant::kStaleRankings ||
         plant == Plant::kDenyVotes;
}

// Only a system that has its newest format can be told how keys merge.
bool MergesStrictly(std::uint64_t seed, const RunOptions& run, const ClusterOptions& options) {
  const bool is_drawn = run.plant == Plant::kNothing && HashOf("strict", seed) % 3 == 0;
  return run.redis.value_or(HasRedisClients(seed, run.plant)) && run.strict.value_or(is_drawn) &&
         options.origin == Origin::kFinalized && options.topology.regions.size() > 1;
}

bool HasSketches(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing ? HashOf("sketches", seed) % 4 == 0 : plant == Plant::kMergeHalf;
}

bool RevokesTokens(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing ? HashOf("revokes", seed) % 4 == 0 : plant == Plant::kPushOnly;
}

bool HasColdDisks(std::uint64_t seed, Plant plant) {
  return plant == Plant::kNothing ? HashOf("is cold", seed) % 3 == 0 : plant == Plant::kHideMisses;
}

bool HasShards(const RunOptions& run) {
  return run.shards || run.plant == Plant::kSettleAtFirstShard;
}

bool HasHome(std::uint64_t seed, Plant plant) {
  if (plant == Plant::kSettleAtFirstShard) return true;
  if (plant != Plant::kNothing)
    return plant >= Plant::kForgetHomeReceipts && plant <= Plant::kHideGaps;
  return HashOf("has a home", seed) % 8 == 0 && !HasOldDisks(OriginOf(seed, plant));
}

// The simulated old disks hold no home, so such a run begins with the newest format.
void DrawHome(Random random, ClusterOptions& options) {
  if (HasOldDisks(options.origin)) options.origin = Origin::kFinalized;
  const RegionId region = random.Pick(options.topology.regions).id;
  AddHome(options.topology, region, random.OneIn(8));
}

ClusterOptions DrawOptions(Random& random, const RunOptions& run, std::uint64_t seed) {
  const Plant plant = run.plant;
  ClusterOptions options;
  options.origin = OriginOf(seed, plant);
  options.folds = {Sweeps(seed, plant) ? 2 : SIZE_MAX, 1};
  if (LeavesNodesOut(seed, plant)) options.dead_nodes = {seconds(1), false};
  // In two runs of three, keys of a few rows count as large, and are summed up over several turns.
  Random sizes(HashOf("summaries", seed));
  if (!sizes.OneIn(3)) {
    options.summaries = {sizes.Between(0, 3), sizes.Between(1, 4), 1, sizes.Between(2, 20)};
    options.summaries.score_bytes_max = sizes.Between(0, 400);
    options.summaries.score_grace = std::chrono::milliseconds(50);
  }
  // In two runs of three, keys share the buckets of their index, which are read over several turns.
  Random buckets(HashOf("key index", seed));
  if (!buckets.OneIn(3)) options.key_index = {buckets.Between(0, 20), buckets.Between(1, 20)};
  // In one run of three, the notes of overwritten dots overflow, so that logs must be searched.
  Random notes(HashOf("notes", seed));
  if (notes.OneIn(3)) {
    const std::size_t of_all = notes.Between(0, 100);
    options.notes = local::NoteBudget(of_all, notes.Between(4, 20));
  }
  if (HashOf("saves", seed) % 2 == 0) options.rows_between_saves = 10;
  // A run has few rows, so only tiny pages make streams, and serve its backlogs.
  if (HashOf("pages", seed) % 2 == 0)
    options.page_bytes = std::size_t{256} << HashOf("page", seed) % 4;
  options.line_beat = std::chrono::milliseconds(200);
  TopologyShape shape = DrawShape(random);
  if (run.wide || plant == Plant::kClearEarly) shape = Widened(shape, Random(HashOf("wide", seed)));
  if (HasShards(run)) {
    shape = Sharded(shape, Random(HashOf("shards", seed)));
    if (options.origin != Origin::kNew) options.origin = Origin::kFinalized;
  }
  options.topology = MakeTopology(shape);
  if (HasFeed(seed, plant)) options.topology.namespaces[1].changes_s = 3600;
  if (run.homes.value_or(HasHome(seed, plant))) DrawHome(Random(HashOf("home", seed)), options);
  if (MergesStrictly(seed, run, options))
    options.topology.namespaces[1].merge = topology::Merge::kStrict;
  options.checkpoint_interval = seconds(random.Between(1, 10));
  options.beats_per_held_dots = random.Between(2, 6);
  options.siblings_max = random.OneIn(4) ? 8 : 100;
  options.plant = plant;
  if (run.cold.value_or(HasColdDisks(seed, plant)))
    DrawColdCaches(Random(HashOf("caches", seed)), options);
  // Often, so that it meets every fault; a small step, for a storm has few rows.
  options.audit.interval = seconds(random.Between(1, 6));
  options.audit.settle = std::chrono::milliseconds(300);
  options.audit.rebuild.rows_per_step = 20;
  // Else what a primary lacks is there within a second, and hardly ever read before.
  if (plant == Plant::kCountOneLayout || plant == Plant::kCloseInOneRound)
    options.catch_up_interval = seconds(20);
  return options;
}

// Few runs have a node that stays slow for long.
Faults DrawFaultsFor(Plant plant, Random& random) {
  Faults faults = DrawFaults(random);
  if (plant == Plant::kHideStalls) faults.slowness = {seconds(3), seconds(20)};
  return faults;
}

// From the seed, beside what all else is drawn from. A bug that shows only while partitions move
// gets a run in which they do.
MemberChanges DrawChangesOf(std::uint64_t seed, const RunOptions& run) {
  const Plant plant = run.plant;
  Random random(HashOf("members", seed));
  MemberChanges changes = DrawMemberChanges(random);
  const bool needs_moves = plant == Plant::kCountOneLayout || plant == Plant::kClearEarly;
  if (needs_moves && !changes.is_on()) changes.every = seconds(2);
  if (run.shards && !changes.is_on() && !random.OneIn(4)) changes.every = seconds(4);
  changes.changes_shards = run.shards;
  return changes;
}

// In one run of three links between regions are slow: bytes a second, else 0.
std::uint64_t DrawLinkRateOf(std::uint64_t seed) {
  Random random(HashOf("links", seed));
  return random.OneIn(3) ? random.Between(50'000, 2'000'000) : 0;
}

RegionChanges DrawRegionsOf(std::uint64_t seed) {
  Random random(HashOf("regions", seed));
  return DrawRegionChanges(random);
}

// A topology file has at least so many partitions.
ClusterOptions WithRoomFor(bool changes, ClusterOptions options) {
  constexpr unsigned kBitsInAFile = 4;
  unsigned& bits = options.topology.partition_bits;
  if (changes) bits = std::max(bits, kBitsInAFile);
  return options;
}

std::string Describe(const topology::Topology& topology, const WorkloadOptions& workload) {
  const topology::Region& region = topology.regions.front();
  const topology::Placement& everywhere = topology.placements.front();
  const topology::Placement& pair = topology.placements[1];
  return std::to_string(topology.regions.size()) + " regions, " +
         std::to_string(region.nodes.size()) + " nodes" +
         (region.shards == 1 ? "" : " of " + std::to_string(region.shards) + " shards") + " and " +
         std::to_string(region.gateways.size()) + " gateways each, N " +
         std::to_string(everywhere.replicas.begin()->second) + " and " +
         std::to_string(pair.replicas.begin()->second) + ", " +
         std::to_string(topology.partitions()) + " partitions, " +
         std::to_string(workload.clients) + " clients a region, " + std::to_string(workload.keys) +
         " keys a namespace; ";
}

std::int64_t WorthOf(const crdt::Row&, const types::CellState& state) {
  return state.is_visible ? state.cell.Value() : 0;
}

// A planted bug: concurrent versions are states of one cell, and no parts of it.
std::int64_t SumOfVersions(const crdt::Row& row, const types::CellState& state) {
  if (state.top != nullptr && !state.is_visible) return 0;
  std::int64_t sum = 0;
  for (const crdt::Version& version : row.versions) {
    if (version.value) sum += OrStop(crdt::DecodeCell(*version.value)).Value();
  }
  return sum;
}

// A run with its parts, in the order in which they draw from the seed.
class Run {
 public:
  Run(std::uint64_t seed, const RunOptions& options)
      : options_(options),
        random_(seed),
        trace_(options.show),
        member_changes_(DrawChangesOf(seed, options)),
        link_rate_(DrawLinkRateOf(seed)),
        region_changes_(DrawRegionsOf(seed)),
        absence_(DrawAbsence(Random(HashOf("absence", seed)))),
        cluster_options_(
            WithRoomFor(absence_.is_on() || member_changes_.is_on() || region_changes_.is_on(),
                        DrawOptions(random_, options, seed))),
        workload_options_(DrawWorkload(random_)),
        fault_options_(DrawFaultsFor(options.plant, random_)),
        dots_(cluster_options_.topology.partition_bits, violations_),
        holes_(cluster_options_.topology),
        audits_(violations_),
        watchers_(dots_, holes_, audits_, violations_),
        cluster_(cluster_options_, Random(random_.Next() + options.variation), trace_, watchers_),
        workload_(cluster_, dots_, workload_options_, random_.Fork()),
        type_workload_(cluster_, Random(HashOf("types", seed))),
        order_workload_(cluster_, Random(HashOf("order", seed))),
        is_ordered_(options.ordered.value_or(HashOf("ordered", seed) % 3 == 0)),
        redis_workload_(cluster_, Random(HashOf("redis", seed))),
        has_redis_(options.redis.value_or(HasRedisClients(seed, options.plant))),
        redis_checker_(redis_workload_.history()),
        sketches_(cluster_, Random(HashOf("sketch clients", seed))),
        has_sketches_(HasSketches(seed, options.plant)),
        pairs_(cluster_, Random(HashOf("pair races", seed))),
        feed_(cluster_, Random(HashOf("feed reader", seed))),
        has_feed_reader_(HasFeed(seed, options.plant) && ClocksAgree()),
        rot_(HashOf("rot", seed)),
        faults_(cluster_, fault_options_, random_.Fork()),
        members_(cluster_, member_changes_, random_.Fork()),
        regions_(cluster_, region_changes_, Random(HashOf("comer", seed)), violations_),
        away_(cluster_, absence_, Random(HashOf("away", seed))),
        races_(cluster_, Random(HashOf("expiry", seed))),
        upgrade_(cluster_, cluster_options_.origin, Random(HashOf("upgrade", seed))),
        verdicts_(cluster_, workload_.history(), dots_, violations_,
                  Random(HashOf("verdicts", seed))),
        revocations_(cluster_, Random(HashOf("revocations", seed))),
        home_(cluster_, Random(HashOf("home clients", seed))) {
    workload_.WatchAcks([this](const Op& op) { CheckAck(op); });
    cluster_.network().SetRate(link_rate_);
    const bool clocks_agree = ClocksAgree();
    if (Sweeps(seed, options.plant) && clocks_agree) type_workload_.GiveEnds();
    const bool keeps_disks = fault_options_.lost_disks.every == Duration{};
    if (!clocks_agree || !keeps_disks || region_changes_.is_on())
      watchers_.twins().AllowLateLosers();
    if (!member_changes_.is_on() && !absence_.is_on() && !LeavesNodesOut(seed, options.plant))
      return;
    workload_.ExpectRepeats();
    type_workload_.ExpectRepeats();
  }

  RunReport Go(std::uint64_t seed) {
    const Instant begin = cluster_.queue().now();
    faults_.Start();
    cluster_.StartAll();
    workload_.Start();
    type_workload_.Start();
    if (is_ordered_) order_workload_.Start();
    if (ClocksAgree() && options_.plant == Plant::kNothing) redis_workload_.GiveShortTtls();
    if (has_redis_) redis_workload_.Start();
    home_.Start(ClocksAgree());
    if (has_sketches_) sketches_.Start();
    if (RacesPairs(seed, options_.plant)) pairs_.Start();
    if (has_feed_reader_) feed_.Start();
    members_.Start();
    regions_.Start();
    away_.Start();
    if (RacesExpiry(seed, options_.plant) && ClocksStayTogether()) races_.Start();
    upgrade_.Start();
    verdicts_.Start();
    if (RevokesTokens(seed, options_.plant)) revocations_.Start();
    if (LeavesNodesOut(seed, options_.plant))
      PlanDeadNode(cluster_, Random(HashOf("dead", seed)), options_.storm);
    if (cluster_options_.cache.is_on())
      PlanDiskStalls(cluster_, Random(HashOf("stalls", seed)), options_.storm);
    Storm();
    if (HasAcknowledged()) workload_.Stop();
    type_workload_.Stop();
    order_workload_.Stop();
    redis_workload_.Stop();
    home_.Stop();
    sketches_.Stop();
    pairs_.Stop();
    feed_.Stop();
    members_.Stop();
    away_.Stop();
    races_.Stop();
    revocations_.Stop();
    faults_.Heal();
    regions_.Heal();
    if (!HasAcknowledged()) WorkAfterHealing();
    const bool is_at_rest = AwaitRest();
    verdicts_.Stop();
    if (is_at_rest) Judge();
    return Report(seed, cluster_.queue().now() - begin);
  }

 private:
  bool IsStrict() const {
    return cluster_options_.topology.namespaces[1].merge == topology::Merge::kStrict;
  }

  bool ClocksAgree() const {
    return fault_options_.clock_steps.every == Duration{} && !absence_.is_on();
  }

  // Replicas erase an expired value when all clocks have passed it. If a clock then steps back, or
  // a node joins that has missed a jump, the remaining copies wait for it, and the run has no rest.
  bool ClocksStayTogether() const {
    const bool adds_clocks = member_changes_.is_on() || region_changes_.is_on();
    return fault_options_.clock_steps.every == Duration{} && !(absence_.is_on() && adds_clocks);
  }

  void CheckAck(const Op& op) {
    if (op.kind == OpKind::kPut) CheckMajority(cluster_, dots_, op, violations_);
    if (!op.writes()) CheckGlobalRead(cluster_, dots_, workload_.history(), op, violations_);
  }

  void Look() {
    watermarks_.Look(cluster_, violations_);
    starvation_.Look(cluster_, violations_);
    watchers_.collection().Look(cluster_, violations_);
    watchers_.twins().Look(cluster_, violations_);
    CheckSummaries(cluster_, violations_);
    CheckKeyIndexes(cluster_, violations_);
    CheckPossibleHolders(cluster_, watchers_.epochs(), violations_);
    upgrade_.Look(violations_);
    revocations_.Look(violations_);
  }

  void Storm() { RunAndLook(options_.storm + absence_.lasts / 2); }

  void RunAndLook(Duration duration) {
    const Instant end = cluster_.queue().now() + duration;
    while (cluster_.queue().now() < end) {
      cluster_.RunFor(std::min<Duration>(kPoll, end - cluster_.queue().now()));
      Look();
    }
  }

  bool HasAcknowledged() const {
    return std::ranges::any_of(workload_.history(),
                               [](const Op& op) { return op.fate == Fate::kAcked; });
  }

  // Old disks stay closed while a region is silent, which may be for the whole storm. The
  // clients then go on, so that the checkers have something to judge.
  void WorkAfterHealing() {
    RunAndLook(options_.storm);
    workload_.Stop();
  }

  bool AwaitRest() {
    const Instant healed = cluster_.queue().now();
    std::string left;
    hints_.Look(cluster_, violations_);
    while (cluster_.queue().now() - healed < options_.quiet_within) {
      cluster_.RunFor(kPoll);
      hints_.Look(cluster_, violations_);
      Look();
      quiet_after_ = cluster_.queue().now() - healed;
      const auto complaint = WhyNotAtRest();
      if (!complaint) return true;
      left = *complaint;
      if (!violations_.empty()) return false;
    }
    violations_.Add("restless: " + std::to_string(quiet_after_ / seconds(1)) +
                    " s after the healing, " + left);
    return false;
  }

  std::optional<std::string> WhyNotAtRest() {
    if (!workload_.idle() || !type_workload_.idle() || !order_workload_.idle() ||
        !redis_workload_.IsIdle() || !sketches_.IsIdle()) {
      return "clients still wait";
    }
    if (auto complaint = upgrade_.Complaint()) return complaint;
    if (auto complaint = regions_.Complaint()) return complaint;
    if (auto complaint = ComplaintOfOwners(cluster_)) return complaint;
    if (auto difference = DifferenceOfReplicas(cluster_)) return difference;
    if (auto complaint = away_.Complaint()) return complaint;
    if (auto complaint = revocations_.Complaint()) return complaint;
    if (auto complaint = home_.Complaint()) return complaint;
    if (auto complaint = ComplaintOfSweeps(cluster_, ClocksAgree())) return complaint;
    if (auto complaint = ComplaintOfLogs(cluster_)) return complaint;
    if (auto complaint = ComplaintOfDeleted(cluster_)) return complaint;
    if (auto complaint = ComplaintOfFigures(cluster_)) return complaint;
    for (const ProcessId node : cluster_.nodes()) {
      if (!cluster_.IsUp(node) || !cluster_.ring(node.region).HasNode({node.number})) continue;
      if (!cluster_.ring_node(node).replica().HasStarted()) return ToString(node) + " is starting";
    }
    return std::nullopt;
  }

  void Judge() {
    holes_.Check(cluster_, violations_);
    HistoryChecker history(cluster_options_.topology, workload_.history(), dots_, watchers_.lost());
    history.Check(cluster_, violations_);
    CheckRefusedFields(type_workload_.history(), dots_, violations_);
    const bool adds_up = options_.plant == Plant::kAddVersionsUp;
    TypeChecker types(type_workload_.history(), adds_up ? SumOfVersions : WorthOf);
    types.Check(cluster_, violations_);
    types.CheckAnswers(cluster_, violations_);
    if (has_redis_) redis_workload_.ReadOwnKeys();
    CheckOrder();
    if (has_redis_) CheckRedisRepliesAgree(cluster_, redis_workload_.Keys(), violations_);
    strict_refusals_ = CheckStrictRefusals(redis_workload_.history(), IsStrict(), violations_);
    home_.Judge(violations_);
    // A lost disk may take an acknowledged write of a race along.
    if (cluster_.disks_lost().empty()) pairs_judged_ = pairs_.Check(violations_);
    if (has_sketches_ && cluster_.disks_lost().empty() && !region_changes_.is_on())
      sketches_.Check(violations_);
    if (has_feed_reader_) feed_.Check(violations_);
    regions_.Check();
    audits_.Check(cluster_);
    CheckRegionsAreEqual(cluster_, violations_);
    if (!violations_.empty() || !rot_.OneIn(4)) return;
    // Any run may have refilled a partition, if only because of a backlog.
    cluster_.RunFor(local::kRepairsWaitAfterRefill);
    audits_.ExpectFindings();
    CheckRotIsMended(cluster_, rot_, violations_);
  }

  // Where as many nodes of a region lost their disks as acknowledge a write, it may be lost, and
  // its place in the order with it.
  void CheckOrder() {
    const topology::Placement& everywhere = cluster_options_.topology.placements.front();
    OrderChecker order(order_workload_.history());
    for (const auto& [region, copies] : everywhere.replicas) {
      if (cluster_.DisksReplaced(region) >= copies / 2 + 1) continue;
      order.Check(region, violations_);
      redis_checker_.Check(region, violations_);
      CheckRefusedOrderedWrites(order_workload_.history(), region, dots_, violations_);
    }
  }

  RunReport Report(std::uint64_t seed, Duration virtual_time) const {
    RunReport report;
    report.seed = seed;
    report.drawn = Describe(cluster_options_.topology, workload_options_) +
                   fault_options_.ToString() + member_changes_.ToString() +
                   region_changes_.ToString() + absence_.ToString();
    if (cluster_options_.origin == Origin::kNew) report.drawn += "; a new system";
    if (cluster_options_.origin == Origin::kFormat2) report.drawn += "; an upgrade from format 2";
    if (cluster_options_.origin == Origin::kFormat3) report.drawn += "; an upgrade from format 3";
    if (cluster_options_.origin == Origin::kFormat4) report.drawn += "; an upgrade from format 4";
    if (cluster_options_.origin == Origin::kFormat5) report.drawn += "; an upgrade from format 5";
    if (!cluster_options_.dead_nodes.waits_for_budget) report.drawn += "; dead nodes are left out";
    if (cluster_options_.cache.is_on()) report.drawn += "; cold disks";
    if (has_redis_) report.drawn += "; Redis clients";
    if (has_redis_ && redis_workload_.history().is_linearizable) report.drawn += ", linearizable";
    if (IsStrict()) report.drawn += ", merge: strict";
    report.drawn += home_.ToString();
    if (has_sketches_) report.drawn += "; HyperLogLogs";
    if (revocations_.acknowledged() != 0) report.drawn += "; revoked tokens";
    if (has_feed_reader_) report.drawn += "; a reader of the feed";
    if (pairs_judged_ != 0)
      report.drawn += "; " + std::to_string(pairs_judged_) + " concurrent pairs";
    if (link_rate_ > 0) report.drawn += "; links of " + std::to_string(link_rate_) + " bytes/s";
    report.violations = violations_.list();
    report.trace_hash = trace_.hash();
    const History& history = workload_.history();
    report.figures.operations = history.size();
    const auto count = [&](Fate fate) {
      return static_cast<std::size_t>(std::ranges::count(history, fate, &Op::fate));
    };
    report.figures.acknowledged = count(Fate::kAcked);
    report.figures.maybe = count(Fate::kMaybe);
    report.figures.messages = cluster_.network_counters().sent;
    report.figures.crashes = faults_.crashes();
    report.figures.hints = hints_.seen();
    report.figures.ordered = order_workload_.history().size();
    report.figures.trimmed = watchers_.collection().trimmed();
    report.figures.safe_verdicts = verdicts_.safe_verdicts();
    report.figures.redis = redis_checker_.Coverage();
    report.figures.redis.strict_refusals = strict_refusals_;
    report.figures.home = home_.coverage();
    report.figures.quiet_after = quiet_after_;
    report.figures.virtual_time = virtual_time;
    return report;
  }

  const RunOptions& options_;
  Random random_;
  Trace trace_;
  Violations violations_;
  MemberChanges member_changes_;
  const std::uint64_t link_rate_;
  RegionChanges region_changes_;
  Absence absence_;
  ClusterOptions cluster_options_;
  WorkloadOptions workload_options_;
  Faults fault_options_;
  DotChecker dots_;
  HoleChecker holes_;
  HintChecker hints_;
  AuditChecker audits_;
  WatermarkChecker watermarks_;
  StarvationChecker starvation_;
  Watchers watchers_;
  SimCluster cluster_;
  Workload workload_;
  TypeWorkload type_workload_;
  OrderWorkload order_workload_;
  const bool is_ordered_;
  RedisWorkload redis_workload_;
  const bool has_redis_;
  RedisChecker redis_checker_;
  std::size_t strict_refusals_ = 0;
  SketchWorkload sketches_;
  const bool has_sketches_;
  PairWorkload pairs_;
  std::size_t pairs_judged_ = 0;
  FeedChecker feed_;
  const bool has_feed_reader_;
  Random rot_;
  FaultPlan faults_;
  MemberPlan members_;
  RegionPlan regions_;
  AwayPlan away_;
  ExpiryPlan races_;
  UpgradePlan upgrade_;
  VerdictChecker verdicts_;
  RevocationChecker revocations_;
  HomeTrial home_;
  Duration quiet_after_{};
};

}  // namespace

RunReport RunSeed(std::uint64_t seed, const RunOptions& options) {
  if (options.failovers || options.plant == Plant::kTearEntries || ReadsNearest(options) ||
      HasCrowds(options))
    return RunFailovers(seed, options);
  if (options.outages || options.links || IsOfOutages(options.plant))
    return RunOutages(seed, options);
  if (options.moves || IsOfMoves(options.plant)) return RunMoves(seed, options);
  if (options.pubsub || IsOfPubSub(options.plant)) return RunPubSub(seed, options);
  if (options.returns || IsOfReturns(options.plant)) return RunReturns(seed, options);
  return options.rebuilds ? RunRebuilds(seed, options) : Run(seed, options).Go(seed);
}

}  // namespace meridian::sim
