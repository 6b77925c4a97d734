// meridiand: a ring node. Wiring only: options, disk, machine, sockets.

#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "api/report.h"
#include "base/printable.h"
#include "disk/own_disk.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/machine_size.h"
#include "io/process/memory_governor.h"
#include "io/rocksdb/memory_plan.h"
#include "io/rocksdb/store_directory.h"
#include "io/rocksdb/unsynced_env.h"
#include "io/zmq/client_port.h"
#include "node/ring_node.h"
#include "node/status/cluster_map.h"
#include "shards/shard_set.h"
#include "topology/databases.h"
#include "usage_error.h"
#include "wiring/process.h"
#include "wiring/revocations.h"

namespace meridian::apps {
namespace {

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

void AddConnectionOptions(CLI::App& app, Arguments& arguments) {
  ConnectionOptions& options = arguments.connections;
  app.add_option("--max-connections", options.connections_max,
                 "Connection limit, for HTTP and Redis separately. Each kind gets at most a "
                 "quarter of the limit on open files (default 10000)")
      ->check(CLI::Range(16, 1'000'000))
      ->envname("MERIDIAN_MAX_CONNECTIONS");
  app.add_option("--connection-threads", arguments.connection_threads,
                 "Threads for the sockets, TLS and parsing of HTTP and Redis. With 0 the main "
                 "thread does that too (default: half of the cores or of the shards; more than 8 "
                 "only with more than 8 shards)")
      ->check(CLI::Range(0, 64))
      ->envname("MERIDIAN_CONNECTION_THREADS");
  app.add_option("--sentinel-names", options.sentinel_names,
                 "The master names that SENTINEL MASTERS and +switch-master give. Other Sentinel "
                 "commands take any name (default mymaster)")
      ->delimiter(',')
      ->envname("MERIDIAN_SENTINEL_NAMES");
}

// Sentinel sends all clients to one node. There a thread for each shard keeps up with the shards.
unsigned ConnectionThreadsFor(unsigned shards) {
  const unsigned cores = io::AvailableCores();
  return std::max(io::DefaultConnectionThreads(std::max(cores, shards)),
                  std::min(shards, cores / 2));
}

auto OpenClientPort(Process& process, ShardSet& shards, const topology::Topology& topology,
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
                              std::bind_front(&ShardSet::SubmitEncoded, &shards));
}

// A salvaged or copied disk tells the format, so that node also waits until it has asked its peers.
bool HasLearnedRevocations(const node::RingNode& machine) {
  return machine.formats().known() != kNoFormat &&
         (!machine.loading().IsInDoubt() || machine.replica().HasStarted());
}

io::HttpExtras ExtrasOf(const Arguments& arguments) {
  io::HttpExtras extras;
  extras.metrics = [&arguments] {
    api::Report report("meridian_node_");
    report.Gauge("memory_budget_bytes", "The value of --memory, or its default.",
                 arguments.memory_bytes);
    return report.metrics();
  };
  return extras;
}

// Runs the node until it is told to stop; the committers end before the disks close.
int RunNode(const topology::Topology& topology, const topology::Node& node,
            const Arguments& arguments, NodeShard& first, Security& security) {
  node::RingNode& machine = first.machine();
  ShardSet shards(arguments, first, security);
  ConnectionOptions connections = arguments.connections;
  connections.shards = first.plan().shards;
  connections.threads =
      arguments.connection_threads.value_or(ConnectionThreadsFor(connections.shards));
  Process process(node.name, machine, first.DriverOptions(), security, connections);
  const NodeShard::Attachment attachment(first, process.driver());
  process.FollowFormat(machine.formats());
  process.UseShards(shards);
  if (!process.OpenRing(topology, machine.ring(), node.ring)) return kCannotStart;
  first.KeepSignsOfLife(process.driver());
  ShardSet::Threads threads(shards, process);
  if (const auto opened = threads.AwaitOpen(); !opened)
    return Refuse("data directory", opened.error().message);
  auto clients = OpenClientPort(process, shards, topology, node, security, connections);
  if (!clients) return Refuse("client address", clients.error().message);
  process.OnClientKeys([&] { return (*clients)->Rebind(*process.client_keys()); });
  process.driver().AfterTurn([&] { (*clients)->Flush(); });
  shards.AfterEncodedAnswers([&] { (*clients)->Flush(); });
  PublishForRedis(process, machine);
  if (!process.OpenRedis(topology, node, machine.loading().why())) return kCannotStart;
  if (!process.OpenHttp(topology, node.http, ExtrasOf(arguments))) return kCannotStart;
  boost::asio::signal_set stop(process.loop(), SIGINT, SIGTERM);
  stop.async_wait([](const boost::system::error_code&, int) { OwnDisk::StayDown(); });

  machine.Start(io::Now());
  EnforceRevocations(
      machine.admin_log(), [&] { return HasLearnedRevocations(machine); }, security,
      process.driver());
  const int status = process.Run();
  return threads.Join() || status != 0 ? status : 1;
}

// An earlier release, or whoever has copied the store, may have left it open to other users.
void KeepDataPrivate(const Arguments& arguments) {
  ::umask(S_IRWXG | S_IRWXO);
  const io::StoreDirectory directory(arguments.data);
  if (const Result<Done> closed = directory.MakePrivate(); !closed)
    io::ConsoleLog(arguments.name).Write(Severity::kWarning, closed.error().message);
}

int SalvageAndExit(const Arguments& arguments, const topology::Topology& topology, ProcessId self) {
  if (!io::FileExists(arguments.data)) return Refuse(arguments.data, "there is no such directory");
  bool was_salvaged = false;
  for (unsigned shard = 0; shard < kShardsMax; ++shard) {
    if (!io::FileExists(io::StoreDirectory(arguments.data).ShardPath(shard))) continue;
    io::ConsoleLog log(arguments.name);
    OwnDisk disk(DiskSetupOf(arguments, {topology, self, shard}), log);
    if (const auto opened = disk.Open(); !opened)
      return Refuse("data directory", opened.error().message);
    was_salvaged = was_salvaged || disk.was_salvaged();
  }
  if (was_salvaged) return 0;
  return Refuse(arguments.data, "no damage is known here; start the node without --salvage");
}

int Main(Arguments arguments) {
  io::FitAllocatorTo(arguments.memory_bytes, io::AvailableCores());
  BecomeServer();
  const auto topology = ReadTopology(arguments.topology);
  if (!topology) return kCannotStart;
  const auto [region, node] = FindNode(*topology, arguments.name);
  if (node == nullptr) {
    return Refuse(arguments.name, "there is no such node in " + arguments.topology);
  }
  KeepDataPrivate(arguments);
  const ProcessId self = NodeProcess(region->id, node->id);
  if (arguments.salvage) return SalvageAndExit(arguments, *topology, self);
  Result<Security> security = Security::Of(arguments.keys, topology->system, node->name);
  if (!security) return Refuse("credentials", security.error().message);
  if (!security->signer) return Refuse("credentials", "give --credentials FILE, or --secret FILE");
  io::UnsyncedEnv unsynced;
  if (arguments.discard_unsynced) arguments.env = unsynced.env();
  const ShardPlan plan{*topology, self, 0, ShardsToPlanFor(arguments, *topology, self)};
  const auto first = NodeShard::Open(arguments, plan, *security->signer);
  if (!first) return Refuse("data directory", first.error().message);
  const int status = RunNode(*topology, *node, arguments, **first, *security);
  return (*first)->Close() || status != 0 ? status : 1;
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
  meridian::apps::AddConnectionOptions(app, arguments);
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
