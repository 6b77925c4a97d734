// meridiand: a ring node. Wiring only: options, disk, machine, sockets.

#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "api/report.h"
#include "base/fail_stop.h"
#include "base/printable.h"
#include "disk/own_disk.h"
#include "io/loop/cheap_thread_clock.h"
#include "io/loop/clocks.h"
#include "io/loop/committer.h"
#include "io/loop/prefetcher.h"
#include "io/process/files.h"
#include "io/process/machine_size.h"
#include "io/process/memory_governor.h"
#include "io/process/this_process.h"
#include "io/rocksdb/lasting_storage.h"
#include "io/rocksdb/memory_plan.h"
#include "io/rocksdb/rocksdb_storage.h"
#include "io/rocksdb/store_directory.h"
#include "io/rocksdb/table_verifier.h"
#include "io/rocksdb/unsynced_env.h"
#include "io/zmq/client_port.h"
#include "local/messages/liveness_messages.h"
#include "local/transfer/disk_owner.h"
#include "node/ring_node.h"
#include "node/standbys/home_logs.h"
#include "node/status/cluster_map.h"
#include "redis/jobs/key_copier.h"
#include "redis/program.h"
#include "topology/databases.h"
#include "usage_error.h"
#include "wiring/process.h"
#include "wiring/revocations.h"

namespace meridian::apps {
namespace {

struct Arguments {
  std::string topology;
  std::string name;
  std::string data;
  KeyOptions keys;
  std::vector<std::string> command_line;
  bool salvage = false;
  bool discard_unsynced = false;
  std::uint64_t reserve_mb = 512;
  std::uint64_t fill_mb = 100;  // a second
  std::uint64_t move_mb = 24;
  unsigned hedge_percent = 5;
  unsigned grace_ms = 1000;
  unsigned cut_seconds = 30;
  std::uint64_t hints_mb = 1024;
  std::uint64_t memory_bytes = io::DefaultMemoryBudget(io::AvailableMemoryBytes());
  ConnectionOptions connections{io::DefaultConnectionThreads(io::AvailableCores()), 10'000};
};

// A note of an overwritten dot has 16 bytes, which come out of the reserve.
constexpr std::uint64_t kBudgetBytesPerNote = 512;
// The uses of cached keys take at most 1/64 of the budget, and are cleared within one turn.
constexpr std::size_t kKeyUsesMax = std::size_t{1} << 22;
// A summary with a small score index has a few KiB, and twice as many are kept while in use.
constexpr std::uint64_t kBudgetBytesPerSummary = 32 * 1024;

int Refuse(const std::string& what, const std::string& why) {
  std::fprintf(stderr, "meridiand: %s: %s\n", Printable(what).c_str(), Printable(why).c_str());
  return kCannotStart;
}

// The region and the node of this name; nulls when there is none.
std::pair<const topology::Region*, const topology::Node*> FindNode(
    const topology::Topology& topology, const std::string& name) {
  for (const topology::Region& region : topology.regions) {
    for (const topology::Node& node : region.nodes) {
      if (node.name == name) return {&region, &node};
    }
  }
  return {nullptr, nullptr};
}

Duration ScriptClock() {
  static thread_local io::CheapThreadClock clock;
  clock.Advance();
  return clock.time();
}

// Any message ends a node's silence, so each peer gets the answer to no ping.
std::vector<Message> SignsOfLifeIn(const topology::Ring& ring) {
  std::vector<Message> signs;
  for (const NodeId node : ring.Nodes()) {
    const ProcessId peer = ring.Process(node);
    if (peer != ring.self())
      signs.push_back({ring.self(), peer, local::Pack(local::PingAck{}), ring.view()});
  }
  return signs;
}

// The connections' threads cannot ask the machine for these.
void PublishForRedis(Process& process, const node::RingNode& machine) {
  static constexpr Duration kBetweenSlotMaps = std::chrono::milliseconds(200);
  process.driver().AfterTurn([&, next = Instant()]() mutable {
    process.SetEndedKeys({machine.evicted_keys(), machine.expired_keys()});
    const topology::Topology& topology = machine.ring().topology();
    if (!topology.redis_sharded || io::Now().monotonic < next) return;
    next = io::Now().monotonic + kBetweenSlotMaps;
    const std::vector<const topology::Namespace*> databases = DatabasesOf(topology);
    const bool has_map = machine.ring().IsKnown() && !databases.empty() && databases[0] != nullptr;
    process.SetShards(
        has_map ? node::ClusterMapOf(machine.ring(), machine.liveness(), databases[0]->placement)
                : api::ClusterMap());
  });
}

void Tune(const Arguments& arguments, node::RingNodeOptions& options) {
  options.receiver.bytes_per_second = arguments.fill_mb * 1'000'000;
  options.receiver.bytes_per_second_gently = arguments.move_mb * 1'000'000;
  options.coordinator.hedge_percent = arguments.hedge_percent;
  options.disk_check.grace = std::chrono::milliseconds(arguments.grace_ms);
  options.stable_cut.interval = std::chrono::seconds(arguments.cut_seconds);
  options.line_beat = options.stable_cut.interval / 2;
  options.interpreter = redis::ProgramInterpreter(ScriptClock);
  options.make_copier = redis::MakeKeyCopier;
  options.cpu_clock = [] { return std::chrono::duration_cast<Duration>(io::ThreadTime()); };
  options.hints.bytes_max = arguments.hints_mb << 20;
  const io::MemoryPlan plan = io::PlanMemory(arguments.memory_bytes);
  options.memory_bytes = arguments.memory_bytes;
  options.row_cache_bytes = plan.row_cache_bytes;
  options.coordinator.bytes_max = options.batch_answers_bytes_max = 2 * plan.queue_bytes;
  options.parked_messages_bytes_max = plan.queue_bytes / 2;
  options.key_index.buckets_max = arguments.memory_bytes / 4096;  // At most 1/64 of the budget.
  options.eviction.uses_max = std::min<std::size_t>(arguments.memory_bytes / 1024, kKeyUsesMax);
  options.summaries.cached_max =
      std::min(options.summaries.cached_max, arguments.memory_bytes / kBudgetBytesPerSummary);
  options.summaries.score_bytes_max = arguments.memory_bytes / 16;
  options.notes = local::NoteBudget(arguments.memory_bytes / kBudgetBytesPerNote);
}

// Each may be set in the environment as well: what starts many servers sets it once for all.
void AddLimits(CLI::App& app, Arguments& arguments) {
  const auto is_enough = [](const std::string& bytes) {
    const bool is_small = std::strtoull(bytes.c_str(), nullptr, 10) < io::kMemoryBudgetMin;
    return std::string(is_small ? "a node needs at least 128M; give a unit, as in 512M or 8G" : "");
  };
  const auto require_whole = [](std::string size) {
    if (!size.empty() && size.front() >= '0' && size.front() <= '9' &&
        size.find_first_of(".,") == std::string::npos) {
      return size;
    }
    throw CLI::ValidationError("give a whole number and a unit, as in 1536M or 8G");
  };
  app.add_option("--memory", arguments.memory_bytes,
                 "The memory budget of this node, such as 512M or 8G (default: half of the "
                 "machine's memory, or of its cgroup's limit)")
      ->transform(CLI::AsSizeValue(false).description(""))
      ->transform(require_whole)  // This runs first.
      ->check(is_enough)
      ->type_name("SIZE")
      ->envname("MERIDIAN_MEMORY");
  app.add_option("--disk-reserve-mb", arguments.reserve_mb,
                 "Refuse new values below this much free disk space, and copies from peers below a "
                 "quarter of it (default 512)")
      ->check(CLI::Range(0, 1 << 20))
      ->envname("MERIDIAN_DISK_RESERVE_MB");
  app.add_option("--fill-mb-per-second", arguments.fill_mb,
                 "Rate limit for rebuilding a lost disk (default 100)")
      ->check(CLI::Range(1, 10'000))
      ->envname("MERIDIAN_FILL_MB_PER_SECOND");
  app.add_option("--move-mb-per-second", arguments.move_mb,
                 "Rate limit for receiving partitions in a topology change; the rate drops while "
                 "nodes are busy (default 24)")
      ->check(CLI::Range(1, 10'000))
      ->envname("MERIDIAN_MOVE_MB_PER_SECOND");
  app.add_option("--hedge-percent", arguments.hedge_percent,
                 "Share of peer reads that may be hedged to a second replica when the first is "
                 "slow; 0 disables hedging (default 5)")
      ->check(CLI::Range(0, 100))
      ->envname("MERIDIAN_HEDGE_PERCENT");
  app.add_option("--disk-check-grace-ms", arguments.grace_ms,
                 "How long to wait at startup for unresponsive peers to confirm that this disk is "
                 "current (default 1000)")
      ->check(CLI::Range(100, 60'000))
      ->envname("MERIDIAN_DISK_CHECK_GRACE_MS");
  app.add_option("--cut-seconds", arguments.cut_seconds,
                 "Interval between updates of the stability frontier, which drives log trimming "
                 "and garbage collection (default 30)")
      ->check(CLI::Range(1, 3600))
      ->envname("MERIDIAN_CUT_SECONDS");
  app.add_option("--hints-mb", arguments.hints_mb,
                 "Limit on hints stored for unavailable replicas; at the limit this node refuses "
                 "to act as a fallback node (default 1024)")
      ->check(CLI::Range(1, 1 << 20))
      ->envname("MERIDIAN_HINTS_MB");
}

void AddConnectionOptions(CLI::App& app, ConnectionOptions& options) {
  app.add_option("--max-connections", options.connections_max,
                 "Connection limit, for HTTP and Redis separately. Each kind gets at most a "
                 "quarter of the limit on open files (default 10000)")
      ->check(CLI::Range(16, 1'000'000))
      ->envname("MERIDIAN_MAX_CONNECTIONS");
  app.add_option("--connection-threads", options.threads,
                 "Threads for the sockets, TLS and parsing of HTTP and Redis. With 0 the main "
                 "thread does that too (default: half of the cores, at most 8)")
      ->check(CLI::Range(0, 64))
      ->envname("MERIDIAN_CONNECTION_THREADS");
  app.add_option("--sentinel-names", options.sentinel_names,
                 "The master names that SENTINEL MASTERS and +switch-master give. Other Sentinel "
                 "commands take any name (default mymaster)")
      ->delimiter(',')
      ->envname("MERIDIAN_SENTINEL_NAMES");
}

auto OpenClientPort(Process& process, const topology::Topology& topology,
                    const topology::Node& node, const Security& security,
                    const ConnectionOptions& connections) {
  io::ClientPort::Options port{topology.system, topology.epoch,
                               ZmqEndpoint(process.ListenAt(topology, node.client))};
  port.unsent_max = 2 * connections.queue_bytes;
  port.client_unsent_max = connections.queue_bytes;
  port.keys = process.client_keys();
  port.check = process.token_check();
  port.token_hold = process.token_hold();
  port.refused = [&process](const std::string& who, const std::string& why) {
    process.TellRefusal("client", who, why);
  };
  port.unauthenticated = process.unauthenticated_limits();
  port.exposure = security.exposure;
  port.history = &process.history();
  port.gate = &process.drain_gate();
  return io::ClientPort::Open(process.loop(), process.zmq(), std::move(port),
                              [&process](Bytes request, std::function<void(Bytes)> answered) {
                                process.driver().Submit(std::move(request), std::move(answered));
                              });
}

io::HttpExtras ExtrasOf(OwnDisk& own, const Arguments& arguments) {
  io::HttpExtras extras;
  extras.status = [&own] { return own.Status(); };
  extras.metrics = [&own, &arguments] {
    api::Report report("meridian_node_");
    report.Gauge("memory_budget_bytes", "The value of --memory, or its default.",
                 arguments.memory_bytes);
    own.Describe(report);
    return report.metrics();
  };
  return extras;
}

io::MemoryGovernor GovernorOf(const io::RocksdbStorage& disk, std::uint64_t budget_bytes) {
  return {{budget_bytes, io::PlanMemory(budget_bytes).block_cache_bytes},
          {[&disk] { return disk.CachedBytes(); },
           [&disk](std::uint64_t bytes) { disk.ResizeCache(bytes); }}};
}

// A new view, or a home that has moved, may change who must hear from this node during a long turn.
void RenewSignsOfLife(io::Driver& driver, node::RingNode& machine) {
  driver.AfterTurn([&driver, &machine, view = std::optional<std::uint64_t>()]() mutable {
    const topology::Ring& ring = machine.ring();
    node::HomeLogs& logs = machine.home_logs();
    if (std::exchange(view, ring.view()) == ring.view() && !logs.TakeChangeOfNotices()) return;
    std::vector<Message> signs = SignsOfLifeIn(ring);
    signs.insert(signs.end(), logs.busy_notices().begin(), logs.busy_notices().end());
    driver.SetSignsOfLife(std::move(signs));
  });
}

// A salvaged or copied disk tells the format, so that node also waits until it has asked its peers.
bool HasLearnedRevocations(const node::RingNode& machine) {
  return machine.formats().known() != kNoFormat &&
         (!machine.loading().IsInDoubt() || machine.replica().HasStarted());
}

// Runs the node until it is told to stop; the committer ends before the disk closes.
int RunNode(const topology::Topology& topology, const topology::Region& region,
            const topology::Node& node, const Arguments& arguments, OwnDisk& own,
            Security& security, std::uint64_t chance) {
  io::LastingStorage disk(own.storage(), arguments.data, {.low_bytes = arguments.reserve_mb << 20});
  const io::TableVerifier verifier(own.storage(), {}, StopOnDiskError);
  const io::MemoryGovernor governor = GovernorOf(own.storage(), arguments.memory_bytes);
  const ProcessId self = NodeProcess(region.id, node.id);
  io::ConsoleLog log(node.name);
  node::RingNodeOptions options;
  options.topology = topology;
  options.self = self;
  options.chance = chance;
  options.gauge = &disk;
  options.loading.disk_birth = io::BirthOf(arguments.data + "/IDENTITY");
  Tune(arguments, options);
  node::RingNode machine(std::move(options), disk, *security.signer, log);

  std::unique_ptr<io::Committer> committer;
  io::Driver::Options driver;
  driver.self = self;
  driver.apply = [&](const WriteBatch& batch) {
    Result<Done> applied = disk.Apply(batch);
    if (applied) own.OnApplied(batch, disk);
    return applied;
  };
  driver.commit = [&](BatchId up_to) { committer->Request(up_to); };
  io::Prefetcher* readers = nullptr;
  driver.prefetch = [&](std::vector<Prefetch> prefetches) { readers->Add(std::move(prefetches)); };
  Process process(node.name, machine, std::move(driver), security, arguments.connections);
  io::Prefetcher prefetcher(own.storage(),
                            [&](std::uint64_t id) { process.driver().Prefetched(id); });
  readers = &prefetcher;
  committer = std::make_unique<io::Committer>(
      [&] { return disk.Sync(); },
      [&](Result<Done> synced, BatchId up_to) { process.driver().Committed(synced, up_to); });

  process.FollowFormat(machine.formats());
  if (!process.OpenRing(topology, machine.ring(), node.ring)) return kCannotStart;
  RenewSignsOfLife(process.driver(), machine);
  auto clients = OpenClientPort(process, topology, node, security, arguments.connections);
  if (!clients) return Refuse("client address", clients.error().message);
  process.OnClientKeys([&] { return (*clients)->Rebind(*process.client_keys()); });
  process.driver().AfterTurn([&] { (*clients)->Flush(); });
  PublishForRedis(process, machine);
  if (!process.OpenRedis(topology, node, machine.loading().why())) return kCannotStart;
  if (!process.OpenHttp(topology, node.http, ExtrasOf(own, arguments))) return kCannotStart;
  boost::asio::signal_set stop(process.loop(), SIGINT, SIGTERM);
  stop.async_wait([](const boost::system::error_code&, int) { OwnDisk::StayDown(); });

  machine.Start(io::Now());
  EnforceRevocations(
      machine.admin_log(), [&] { return HasLearnedRevocations(machine); }, security,
      process.driver());
  const int status = process.Run();
  disk.GiveUp();
  committer->Stop();
  return status;
}

DiskSetup DiskSetupOf(const Arguments& arguments, const topology::Topology& topology,
                      ProcessId self) {
  DiskSetup setup;
  setup.topology = topology;
  setup.owner = local::DiskOwner::Of(topology, self);
  setup.options.path = arguments.data;
  const io::MemoryPlan plan = io::PlanMemory(arguments.memory_bytes);
  setup.options.cache_bytes = plan.block_cache_bytes;
  setup.options.data_buffer_bytes = io::StaggeredBufferBytes(self.number, plan.data_buffer_bytes);
  setup.options.small_buffer_bytes = plan.small_buffer_bytes;
  setup.options.compaction_threads = static_cast<int>(std::clamp(io::AvailableCores() / 2, 1U, 8U));
  // HTTP and Redis connections may each take a quarter of the limit too.
  setup.options.open_files_max = static_cast<int>(std::clamp<std::size_t>(
      AllowManyFiles(arguments.connections.connections_max) / 4, 512, 1 << 20));
  setup.reserve_bytes = (arguments.reserve_mb << 20) / 4;
  setup.is_salvage_ordered = arguments.salvage;
  setup.salvage_command = "meridiand --topology " + arguments.topology + " --name " +
                          arguments.name + " --data " + arguments.data + " --salvage";
  setup.command_line = arguments.command_line;
  return setup;
}

// An earlier release, or whoever has copied the store, may have left it open to other users.
void KeepDataPrivate(const Arguments& arguments) {
  ::umask(S_IRWXG | S_IRWXO);
  const io::StoreDirectory directory(arguments.data);
  if (const Result<Done> closed = directory.MakePrivate(); !closed)
    io::ConsoleLog(arguments.name).Write(Severity::kWarning, closed.error().message);
}

int SalvageAndExit(const Arguments& arguments, DiskSetup setup) {
  if (!io::FileExists(arguments.data)) return Refuse(arguments.data, "there is no such directory");
  io::ConsoleLog log(arguments.name);
  OwnDisk disk(std::move(setup), log);
  if (const auto opened = disk.Open(); !opened) {
    return Refuse("data directory", opened.error().message);
  }
  if (disk.was_salvaged()) return 0;
  return Refuse(arguments.data, "no damage is known here; start the node without --salvage");
}

int Main(const Arguments& arguments) {
  io::FitAllocatorTo(arguments.memory_bytes, io::AvailableCores());
  BecomeServer();
  const auto topology = ReadTopology(arguments.topology);
  if (!topology) return kCannotStart;
  const auto [region, node] = FindNode(*topology, arguments.name);
  if (node == nullptr) {
    return Refuse(arguments.name, "there is no such node in " + arguments.topology);
  }
  KeepDataPrivate(arguments);
  DiskSetup setup = DiskSetupOf(arguments, *topology, NodeProcess(region->id, node->id));
  if (arguments.salvage) return SalvageAndExit(arguments, std::move(setup));
  Result<Security> security = Security::Of(arguments.keys, topology->system, node->name);
  if (!security) return Refuse("credentials", security.error().message);
  if (!security->signer) return Refuse("credentials", "give --credentials FILE, or --secret FILE");
  const Result<Bytes> chance = io::SecretRandomBytes(8);
  if (!chance) return Refuse("random number", chance.error().message);
  io::UnsyncedEnv unsynced;
  if (arguments.discard_unsynced) setup.options.env = unsynced.env();
  io::ConsoleLog log(node->name);
  OwnDisk disk(std::move(setup), log);
  if (const auto opened = disk.Open(); !opened) {
    return Refuse("data directory", opened.error().message);
  }
  const int status =
      RunNode(*topology, *region, *node, arguments, disk, *security, HashOf(*chance));
  if (const auto closed = disk.storage().Close(); !closed && status == 0) {
    std::fprintf(stderr, "meridiand: closing the disk: %s\n",
                 Printable(closed.error().message).c_str());
    return 1;
  }
  return status;
}

}  // namespace
}  // namespace meridian::apps

int main(int argc, char** argv) {
  CLI::App app{
      "meridiand: a node of a region's ring.\n"
      "Serves HTTP, the client library and its peers at the addresses that the topology gives it.\n"
      "SIGTERM finishes requests in flight, then shuts down.\n"
      "Exit status: 0 graceful shutdown, 1 failed while running, 2 cannot start."};
  // At once, so that a variable with a wrong value does not keep it back.
  app.set_help_flag();
  app.add_flag_callback(
         "-h,--help", [] { throw CLI::CallForHelp(); }, "Print this help message and exit")
      ->trigger_on_parse();
  app.set_version_flag("--version", MERIDIAN_VERSION)->trigger_on_parse();
  meridian::apps::Arguments arguments;
  app.add_option("--topology", arguments.topology, "The topology file")->required();
  app.add_option("--name", arguments.name, "This node's name in the topology, such as us-east-1")
      ->required();
  app.add_option("--data", arguments.data, "This node's data directory; created if missing")
      ->required();
  app.add_flag(
      "--salvage", arguments.salvage,
      "Rebuild a damaged data directory from the rows that can still be read, keep the damaged "
      "files, and exit. A node that has peers to rebuild from does this automatically");
  arguments.command_line.assign(argv, argv + argc);
  meridian::apps::AddKeyOptions(app, arguments.keys);
  meridian::apps::AddRedisLoginOptions(app, arguments.keys);
  meridian::apps::AddLimits(app, arguments);
  meridian::apps::AddConnectionOptions(app, arguments.connections);
  // For tests: what is not synced is lost at kill -9 (io/rocksdb/unsynced_env.h).
  app.add_flag("--testing-discard-unsynced", arguments.discard_unsynced)->group("");
  app.failure_message(meridian::apps::UsageError);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : meridian::apps::kCannotStart;
  }
  arguments.connections.memory_bytes = arguments.memory_bytes;
  arguments.connections.queue_bytes = meridian::io::PlanMemory(arguments.memory_bytes).queue_bytes;
  return meridian::apps::Main(arguments);
}
