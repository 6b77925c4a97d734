// meridian-sim: the whole system under one seed and one virtual clock. Wiring only.

#include <CLI/CLI.hpp>
#include <cstdio>

#include "base/printable.h"
#include "io/loop/clocks.h"
#include "sim/detection/detection_figures.h"
#include "sim/homelog/log_schedule.h"
#include "sim/simulation.h"
#include "usage_error.h"

namespace meridian::apps {
namespace {

struct Arguments {
  std::optional<std::uint64_t> seed;
  std::string seeds;
  std::int64_t minutes = 0;
  std::optional<std::uint64_t> first;
  std::int64_t storm_seconds = 20;
  std::string plant;
  bool trace = false;
  bool ordered = false;
  bool redis = false;
  bool strict = false;
  bool cold = false;
  std::optional<bool> homes;
  bool failovers = false;
  bool crowds = false;
  bool nearest = false;
  bool outages = false;
  bool links = false;
  bool log_alone = false;
  bool wide = false;
  bool shards = false;
  bool rebuilds = false;
  bool returns = false;
  bool moves = false;
  bool pubsub = false;
  bool twice = false;
  bool detection = false;
  bool detection_plot = false;
};

const std::map<std::string, sim::Plant> kPlants{
    {"ack-before-sync", sim::Plant::kAckBeforeSync},
    {"reuse-incarnation", sim::Plant::kReuseIncarnation},
    {"seen-from-context", sim::Plant::kSeenFromContext},
    {"lose-rows", sim::Plant::kLoseRows},
    {"drop-versions", sim::Plant::kDropVersions},
    {"hide-rows", sim::Plant::kHideRows},
    {"alter-views", sim::Plant::kAlterViews},
    {"keep-rows", sim::Plant::kKeepRows},
    {"keep-log-rows", sim::Plant::kKeepLogRows},
    {"forget-tree-changes", sim::Plant::kForgetTreeChanges},
    {"keep-trees", sim::Plant::kKeepTrees},
    {"keep-notes", sim::Plant::kKeepNotes},
    {"delete-unread", sim::Plant::kDeleteUnread},
    {"delete-again", sim::Plant::kDeleteAgain},
    {"deny-plain", sim::Plant::kDenyPlain},
    {"deny-typed", sim::Plant::kDenyTyped},
    {"deny-conditional", sim::Plant::kDenyConditional},
    {"deny-transactions", sim::Plant::kDenyTransactions},
    {"forget-ids", sim::Plant::kForgetIds},
    {"add-versions-up", sim::Plant::kAddVersionsUp},
    {"close-in-one-round", sim::Plant::kCloseInOneRound},
    {"cut-unasked", sim::Plant::kCutUnasked},
    {"keep-deleted", sim::Plant::kKeepDeleted},
    {"floor-first", sim::Plant::kFloorFirst},
    {"skip-changed-leaves", sim::Plant::kSkipChangedLeaves},
    {"skip-tombstones", sim::Plant::kSkipTombstones},
    {"splice-streams", sim::Plant::kSpliceStreams},
    {"add-pages", sim::Plant::kAddPages},
    {"forget-ends", sim::Plant::kForgetEnds},
    {"see-the-future", sim::Plant::kSeeTheFuture},
    {"ack-without-list", sim::Plant::kAckWithoutList},
    {"count-one-layout", sim::Plant::kCountOneLayout},
    {"open-early", sim::Plant::kOpenEarly},
    {"erase-at-cut", sim::Plant::kEraseAtCut},
    {"finalize-early", sim::Plant::kFinalizeEarly},
    {"finalize-beside-0.5", sim::Plant::kFinalizeBeside05},
    {"confirm-early", sim::Plant::kConfirmEarly},
    {"hide-remote-rows", sim::Plant::kHideRemoteRows},
    {"forget-goals", sim::Plant::kForgetGoals},
    {"fresh-watermarks", sim::Plant::kFreshWatermarks},
    {"hide-votes", sim::Plant::kHideVotes},
    {"hide-promises", sim::Plant::kHidePromises},
    {"expire-by-copy", sim::Plant::kExpireByCopy},
    {"set-scores", sim::Plant::kSetScores},
    {"write-results", sim::Plant::kWriteResults},
    {"stale-rankings", sim::Plant::kStaleRankings},
    {"merge-half", sim::Plant::kMergeHalf},
    {"hide-members", sim::Plant::kHideMembers},
    {"count-arrivals", sim::Plant::kCountArrivals},
    {"sum-arrivals", sim::Plant::kSumArrivals},
    {"unlist-shards", sim::Plant::kUnlistCells},
    {"hide-misses", sim::Plant::kHideMisses},
    {"clear-early", sim::Plant::kClearEarly},
    {"trust-empty-disks", sim::Plant::kTrustEmptyDisks},
    {"push-only", sim::Plant::kPushOnly},
    {"hide-seen", sim::Plant::kHideSeen},
    {"hide-receipts", sim::Plant::kHideReceipts},
    {"hide-open-votes", sim::Plant::kHideOpenVotes},
    {"forget-home-receipts", sim::Plant::kForgetHomeReceipts},
    {"skip-idle-receipts", sim::Plant::kSkipIdleReceipts},
    {"keep-pops", sim::Plant::kKeepPops},
    {"return-delivered", sim::Plant::kReturnDelivered},
    {"give-up-early", sim::Plant::kGiveUpEarly},
    {"oversleep", sim::Plant::kOversleep},
    {"keep-pages", sim::Plant::kKeepPages},
    {"sweep-uncounted", sim::Plant::kSweepUncounted},
    {"share-pops", sim::Plant::kSharePops},
    {"hide-gaps", sim::Plant::kHideGaps},
    {"tear-entries", sim::Plant::kTearEntries},
    {"hide-health", sim::Plant::kHideHealth},
    {"hide-problems", sim::Plant::kHideProblems},
    {"unfit-standbys", sim::Plant::kUnfitStandbys},
    {"trust-hearing", sim::Plant::kTrustHearing},
    {"trust-links", sim::Plant::kTrustLinks},
    {"keep-future", sim::Plant::kKeepFuture},
    {"expect-fast-links", sim::Plant::kExpectFastLinks},
    {"need-no-dots", sim::Plant::kNeedNoDots},
    {"need-no-entries", sim::Plant::kNeedNoEntries},
    {"fresh-standbys", sim::Plant::kFreshStandbys},
    {"forget-dependencies", sim::Plant::kForgetDependencies},
    {"forget-earlier", sim::Plant::kForgetEarlier},
    {"forget-positions", sim::Plant::kForgetPositions},
    {"keep-old-counts", sim::Plant::kKeepOldCounts},
    {"serve-on-return", sim::Plant::kServeOnReturn},
    {"mint-unasked", sim::Plant::kMintUnasked},
    {"open-lost-homes", sim::Plant::kOpenLostHomes},
    {"forget-changes", sim::Plant::kForgetChanges},
    {"hide-restarts", sim::Plant::kHideRestarts},
    {"skip-drain", sim::Plant::kSkipDrain},
    {"settle-at-first-shard", sim::Plant::kSettleAtFirstShard},
};

constexpr const char* kFooter =
    "Each seed selects a topology, a workload and faults: message loss, delay, duplication and\n"
    "reordering, network partitions, crashes that lose unsynced writes, clock jumps and slow\n"
    "disks. The faults are then healed and invariants checked. Runs are deterministic.\n\n"
    "Examples:\n"
    "  meridian-sim --seed 7                 one run\n"
    "  meridian-sim --seed 7 --trace         with every event, to read what happened\n"
    "  meridian-sim --seeds 1..300 --twice   each run twice, comparing the traces\n"
    "  meridian-sim --minutes 480            new seeds for a night\n"
    "  meridian-sim --seeds 1..200 --plant ack-before-sync    a bug that must be found\n"
    "  meridian-sim --detection-plot > spread.svg             the failure detector, measured\n\n"
    "Exit status: 0 nothing found, 1 an invariant was violated, 2 wrong usage.";

sim::RunOptions OptionsOf(const Arguments& arguments) {
  sim::RunOptions options;
  options.storm = std::chrono::seconds(arguments.storm_seconds);
  if (!arguments.plant.empty()) options.plant = kPlants.at(arguments.plant);
  if (arguments.ordered) options.ordered = true;
  if (arguments.redis) options.redis = true;
  if (arguments.strict) options.redis = options.strict = true;
  if (arguments.cold) options.cold = true;
  options.homes = arguments.homes;
  options.wide = arguments.wide;
  options.shards = arguments.shards;
  options.rebuilds = arguments.rebuilds;
  options.returns = arguments.returns;
  options.moves = arguments.moves;
  options.pubsub = arguments.pubsub;
  options.failovers = arguments.failovers;
  options.crowds = arguments.crowds;
  options.nearest = arguments.nearest;
  options.outages = arguments.outages;
  options.links = arguments.links;
  if (arguments.trace) {
    options.show = [](const std::string& line) { std::printf("%s\n", line.c_str()); };
  }
  return options;
}

std::string CommandOf(const Arguments& arguments, std::uint64_t seed) {
  std::string command = "meridian-sim --seed " + std::to_string(seed);
  if (arguments.storm_seconds != 20) {
    command += " --storm " + std::to_string(arguments.storm_seconds);
  }
  if (!arguments.plant.empty()) command += " --plant " + arguments.plant;
  if (arguments.ordered) command += " --ordered";
  if (arguments.redis) command += " --redis";
  if (arguments.strict) command += " --strict";
  if (arguments.cold) command += " --cold";
  if (arguments.homes) command += *arguments.homes ? " --homes" : " --no-homes";
  if (arguments.wide) command += " --wide";
  if (arguments.shards) command += " --shards";
  if (arguments.rebuilds) command += " --rebuilds";
  if (arguments.returns) command += " --returns";
  if (arguments.moves) command += " --moves";
  if (arguments.pubsub) command += " --pubsub";
  if (arguments.failovers) command += " --failovers";
  if (arguments.crowds) command += " --crowds";
  if (arguments.nearest) command += " --nearest";
  if (arguments.outages) command += " --outages";
  if (arguments.links) command += " --links";
  if (arguments.log_alone) command += " --home-log";
  return command + " --trace";
}

void PrintCoverage(const sim::HomeCoverage& home) {
  std::printf(
      "  home    %zu operations, %zu judged, %zu unknown, %zu histories, %zu undecided, %zu "
      "elements delivered, %zu of them again, %zu stream entries read, %zu pages, %zu publications "
      "heard, %zu gaps\n",
      home.sent, home.judged, home.unknown, home.histories, home.undecided, home.delivered,
      home.redelivered, home.stream_entries, home.pages, home.publications, home.gaps);
}

// True when nothing was broken.
bool PrintVerdict(const Arguments& arguments, std::uint64_t seed,
                  const std::vector<std::string>& violations) {
  for (const std::string& violation : violations) std::printf("  BROKEN  %s\n", violation.c_str());
  if (violations.empty()) {
    std::printf("  ok\n");
  } else {
    std::printf("  again   %s\n", CommandOf(arguments, seed).c_str());
  }
  return violations.empty();
}

bool RunLogAlone(const Arguments& arguments, std::uint64_t seed) {
  const sim::LogReport report = sim::RunLogSchedule(seed, {}, OptionsOf(arguments).show);
  std::printf("  drawn   %s\n", report.schedule.c_str());
  std::printf("  totals  %zu answered pushes, %llu steps\n", report.pushes,
              static_cast<unsigned long long>(report.steps));
  return PrintVerdict(arguments, seed, report.violations);
}

// True when nothing was broken.
bool RunOne(const Arguments& arguments, std::uint64_t seed) {
  // Before the run: a failed check within it ends the process, and this line tells the seed.
  std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
  std::fflush(stdout);
  if (arguments.log_alone) return RunLogAlone(arguments, seed);
  sim::RunReport report = sim::RunSeed(seed, OptionsOf(arguments));
  if (arguments.twice && sim::RunSeed(seed, OptionsOf(arguments)).trace_hash != report.trace_hash) {
    report.violations.emplace_back("a second run of the seed produced a different trace");
  }
  const sim::RunFigures& figures = report.figures;
  std::printf("  drawn   %s\n", report.drawn.c_str());
  std::printf(
      "  totals  %zu operations, %zu acknowledged, %zu maybe, %llu messages, %llu crashes, %zu "
      "hints to hand off, %zu log rows trimmed, converged after %.0f s, %.0f virtual s, %zu "
      "conditional writes, trace %s\n",
      figures.operations, figures.acknowledged, figures.maybe,
      static_cast<unsigned long long>(figures.messages),
      static_cast<unsigned long long>(figures.crashes), figures.hints, figures.trimmed,
      static_cast<double>(figures.quiet_after.count()) / 1e6,
      static_cast<double>(figures.virtual_time.count()) / 1e6, figures.ordered,
      sim::Hex(report.trace_hash).c_str());
  if (const sim::RedisCoverage& redis = figures.redis; redis.sent != 0) {
    std::printf(
        "  redis   %zu operations, %zu judged, %zu short TTLs, %zu histories, %zu undecided\n",
        redis.sent, redis.judged, redis.expiries, redis.histories, redis.undecided);
  }
  if (figures.home.sent != 0) PrintCoverage(figures.home);
  return PrintVerdict(arguments, seed, report.violations);
}

std::optional<std::pair<std::uint64_t, std::uint64_t>> ParseRange(const std::string& text) {
  unsigned long long first = 0;
  unsigned long long last = 0;
  int used = 0;
  if (std::sscanf(text.c_str(), "%llu..%llu%n", &first, &last, &used) != 2 ||
      static_cast<std::size_t>(used) != text.size() || first > last) {
    return std::nullopt;
  }
  return std::pair<std::uint64_t, std::uint64_t>(first, last);
}

int RunRange(const Arguments& arguments, std::uint64_t first, std::uint64_t last) {
  std::vector<std::uint64_t> broken;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    if (!RunOne(arguments, seed)) broken.push_back(seed);
  }
  // Their verdicts may be thousands of lines back.
  for (const std::uint64_t seed : broken)
    std::printf("broken: %s\n", CommandOf(arguments, seed).c_str());
  const auto count = static_cast<unsigned long long>(last - first + 1);
  std::printf("%llu seeds, %zu broken\n", count, broken.size());
  return broken.empty() ? 0 : 1;
}

// Until the time is over or something broke; by default seeds that no other night has had.
int RunMinutes(const Arguments& arguments) {
  const Moment start = io::Now();
  std::uint64_t seed =
      arguments.first.value_or(static_cast<std::uint64_t>(start.wall.time_since_epoch().count()));
  while (io::Now().monotonic - start.monotonic < std::chrono::minutes(arguments.minutes)) {
    if (!RunOne(arguments, seed++)) return 1;
  }
  return 0;
}

// The failure detector's figures, which docs/failure-detection.md shows.
int ShowDetection(bool plot) {
  constexpr std::uint64_t kSeeds = 20;
  const auto spread = sim::MeasureSpread({3, 5, 10, 20, 50, 100}, kSeeds);
  if (plot) {
    std::printf("%s", sim::SpreadPlot(spread).c_str());
  } else {
    std::printf("%s\n%s\n%s", sim::SpreadTable(spread).c_str(), sim::PauseTable(200).c_str(),
                sim::LossTable(kSeeds).c_str());
  }
  return 0;
}

int Main(const Arguments& arguments) {
  if (arguments.detection || arguments.detection_plot) {
    return ShowDetection(arguments.detection_plot);
  }
  if (arguments.minutes > 0) return RunMinutes(arguments);
  if (!arguments.seeds.empty()) {
    const auto range = ParseRange(arguments.seeds);
    if (range) return RunRange(arguments, range->first, range->second);
    std::fprintf(stderr, "meridian-sim: --seeds %s: give FROM..TO, as 1..300\n",
                 Printable(arguments.seeds).c_str());
    return 2;
  }
  if (arguments.seed) return RunOne(arguments, *arguments.seed) ? 0 : 1;
  std::fprintf(stderr,
               "meridian-sim: give --seed, --seeds, --minutes or --detection; see --help\n");
  return 2;
}

void AddKindsOfRuns(CLI::App& app, Arguments& arguments) {
  app.add_flag("--ordered", arguments.ordered,
               "clients also issue conditional writes in every run (default: in one of three)");
  app.add_flag("--redis", arguments.redis,
               "Redis clients take part in every run (default: in one of three)");
  app.add_flag("--strict", arguments.strict,
               "The same under `merge: strict`, in every run that can have it");
  app.add_flag("--cold", arguments.cold,
               "caches are small and disks stall in every run (default: in one of three)");
  CLI::Option* const homes = app.add_flag_callback(
      "--homes", [&] { arguments.homes = true; },
      "every run has a home, with Redis clients in all regions (default: about one of twelve)");
  app.add_flag_callback(
         "--no-homes", [&] { arguments.homes = false; }, "no run has a home")
      ->excludes(homes);
  app.add_flag("--wide", arguments.wide, "regions have 7 to 10 nodes in every run");
  app.add_flag("--shards", arguments.shards, "nodes have several shards, and their number changes");
  CLI::Option* const rebuilds =
      app.add_flag("--rebuilds", arguments.rebuilds,
                   "whole regions are wiped and restored while Redis clients count and take locks")
          ->excludes(homes);
  CLI::Option* const failovers =
      app.add_flag("--failovers", arguments.failovers,
                   "a home has standbys, and its region is cut off, stopped, wiped or left")
          ->excludes(homes, rebuilds);
  app.add_flag("--home-log", arguments.log_alone,
               "the log of a home runs alone, without rings and clients, in a few milliseconds")
      ->excludes(homes, rebuilds, failovers);
  app.add_flag("--outages", arguments.outages,
               "disks are full or hang and links saturate for long, and status has to say so")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log");
  app.add_flag("--crowds", arguments.crowds, "many clients write at once, and share requests")
      ->needs(failovers);
  app.add_flag("--nearest", arguments.nearest,
               "under the faults of --failovers, clients read the nearest copy or a standby")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log", "--outages");
  app.add_flag("--returns", arguments.returns,
               "whole regions stop, and return on their disks, on snapshots or on empty disks")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log", "--outages", "--nearest");
  app.add_flag(
         "--links", arguments.links,
         "links work one way or lose messages, or a clock is wrong, and clients use every level")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log", "--outages", "--nearest", "--returns");
  app.add_flag("--moves", arguments.moves, "prefixes move between homes and merged data")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log", "--outages", "--nearest", "--returns", "--links");
  app.add_flag("--pubsub", arguments.pubsub,
               "clients write and publish, and subscribers read the keys at once")
      ->excludes(homes, rebuilds, failovers)
      ->excludes("--home-log", "--outages", "--nearest", "--returns", "--links");
}

}  // namespace
}  // namespace meridian::apps

int main(int argc, char** argv) {
  meridian::apps::Arguments arguments;
  CLI::App app{
      "Runs three regions with gateways in one thread under a virtual clock and checks the "
      "system's invariants."};
  app.set_version_flag("--version", MERIDIAN_VERSION);
  app.footer(meridian::apps::kFooter);
  app.add_option("--seed", arguments.seed, "run this seed");
  app.add_option("--seeds", arguments.seeds, "run these seeds: FROM..TO");
  app.add_option("--minutes", arguments.minutes,
                 "run new seeds for this many minutes, or until one fails");
  app.add_option("--first", arguments.first, "with --minutes: the first seed (default: the clock)");
  app.add_option("--storm", arguments.storm_seconds,
                 "virtual seconds of faults and client load (default 20)");
  app.add_flag("--trace", arguments.trace, "print every event, one line each");
  meridian::apps::AddKindsOfRuns(app, arguments);
  app.add_flag("--twice", arguments.twice, "run each seed twice and compare the traces");
  app.add_flag("--detection", arguments.detection,
               "measure failure detection in simulated rings of 3 to 100 nodes: three tables");
  app.add_flag("--detection-plot", arguments.detection_plot,
               "plot the first table of --detection as an SVG");
  std::vector<std::string> plants;
  for (const auto& [name, plant] : meridian::apps::kPlants) plants.push_back(name);
  app.add_option("--plant", arguments.plant, "inject a bug, to verify that the checkers find it")
      ->check(CLI::IsMember(plants))
      ->excludes("--home-log");
  app.failure_message(meridian::apps::UsageError);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    const int status = app.exit(error);
    return status == 0 ? 0 : 2;
  }
  return meridian::apps::Main(arguments);
}
