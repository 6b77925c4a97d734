// One run: draws everything from the seed, lets it go wrong, heals, waits for rest, judges.
//
//     RunReport report = RunSeed(7, {});
//     report.violations.empty()     the promises held
//     report.trace_hash             the same at every run of the seed

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/redis_checker.h"
#include "sim/homes/home_coverage.h"
#include "sim/world/sim_cluster.h"
#include "sim/world/trace.h"

namespace meridian::sim {

struct RunOptions {
  Plant plant = Plant::kNothing;
  // Whether clients also write under conditions; nothing: in one run of three.
  std::optional<bool> ordered = std::nullopt;
  // Whether Redis clients run. By default they do in one run of three, unless a bug is planted.
  std::optional<bool> redis = std::nullopt;
  // Whether those clients find `merge: strict`, in a run with several regions that begins in the
  // newest format. By default one such run of three has it, unless a bug is planted.
  std::optional<bool> strict = std::nullopt;
  // Whether caches keep little and disks stall. The default is as for `redis`.
  std::optional<bool> cold = std::nullopt;
  // Whether there is a home, with clients in all regions. By default one run of eight has one,
  // unless it begins with an upgrade or a bug is planted elsewhere.
  std::optional<bool> homes = std::nullopt;
  // Regions have more nodes than a preference list names. Otherwise few runs do.
  bool wide = false;
  // Nodes have several shards. In an ordinary run, their number changes too.
  bool shards = false;
  // Whole regions lose their disks, in a run of its own kind (rebuild_run.h).
  bool rebuilds = false;
  // Whole regions stop, and return on their disks, on snapshots or on empty ones, in a run of its
  // own kind (return_run.h).
  bool returns = false;
  // Prefixes move between namespaces, in a run of its own kind (moves/move_run.h).
  bool moves = false;
  // A home has standbys, and its region is cut off, wiped or left, in a run of its own kind
  // (failover_run.h).
  bool failovers = false;
  // The same faults strike twice as many clients, whose writes share their requests.
  bool crowds = false;
  // The same faults strike clients that read the nearest copy (nearest_workload.h).
  bool nearest = false;
  // Clients write and publish, and subscribers read, in a run of its own kind (pubsub_run.h).
  bool pubsub = false;
  // Disks fill or hang for long, and status is judged, in a run of its own kind
  // (outages/outage_run.h).
  bool outages = false;
  // In such a run, links work one way or badly, or a clock is wrong, and clients use every level.
  bool links = false;
  // Another number keeps the seed's topology and faults, and draws other delays and losses.
  std::uint64_t variation = 0;
  Duration storm = std::chrono::seconds(20);          // while faults strike and clients work
  Duration quiet_within = std::chrono::seconds(120);  // of the healing
  Trace::Show show;                                   // gets every line of the trace
};

struct RunFigures {
  std::size_t operations = 0;
  std::size_t acknowledged = 0;
  std::size_t maybe = 0;
  std::uint64_t messages = 0;
  std::uint64_t crashes = 0;
  std::size_t hints = 0;    // that had to go home after the healing
  std::size_t ordered = 0;  // writes under conditions
  std::size_t trimmed = 0;  // log rows of overwritten mutations that were erased
  std::size_t safe_verdicts = 0;
  RedisCoverage redis;
  HomeCoverage home;
  Duration quiet_after{};  // of the healing
  Duration virtual_time{};
};

struct RunReport {
  std::uint64_t seed = 0;
  std::string drawn;
  std::vector<std::string> violations;
  std::uint64_t trace_hash = 0;
  RunFigures figures;
};

RunReport RunSeed(std::uint64_t seed, const RunOptions& options);

}  // namespace meridian::sim
