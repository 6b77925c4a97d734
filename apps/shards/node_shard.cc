#include "shards/node_shard.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "base/fail_stop.h"
#include "io/loop/cheap_thread_clock.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/this_process.h"
#include "io/rocksdb/memory_plan.h"
#include "local/messages/liveness_messages.h"
#include "local/salvage/disk_identity.h"
#include "node/standbys/home_logs.h"
#include "redis/jobs/key_copier.h"
#include "redis/program.h"

namespace meridian::apps {
namespace {

// A note of an overwritten dot has 16 bytes, which come out of the reserve.
constexpr std::uint64_t kBudgetBytesPerNote = 512;
// The uses of cached keys take at most 1/64 of the budget, and are cleared within one turn.
constexpr std::size_t kKeyUsesMax = std::size_t{1} << 22;
// A summary with a small score index has a few KiB, and twice as many are kept while in use.
constexpr std::uint64_t kBudgetBytesPerSummary = std::uint64_t{32} << 10;
constexpr std::size_t kReadersOfAShardLeast = 16;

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

// The limits of the command line are those of the node, so each shard gets its part.
void Tune(const Arguments& arguments, unsigned shards, node::RingNodeOptions& options) {
  options.receiver.bytes_per_second = arguments.fill_mb * 1'000'000 / shards;
  options.receiver.bytes_per_second_gently = arguments.move_mb * 1'000'000 / shards;
  options.coordinator.hedge_percent = arguments.hedge_percent;
  options.disk_check.grace = std::chrono::milliseconds(arguments.grace_ms);
  options.stable_cut.interval = std::chrono::seconds(arguments.cut_seconds);
  options.line_beat = options.stable_cut.interval / 2;
  options.interpreter = redis::ProgramInterpreter(ScriptClock);
  options.make_copier = redis::MakeKeyCopier;
  options.cpu_clock = [] { return std::chrono::duration_cast<Duration>(io::ThreadTime()); };
  options.hints.bytes_max = (arguments.hints_mb << 20) / shards;
  const io::MemoryPlan plan = io::PlanMemory(arguments.memory_bytes, shards);
  const std::uint64_t share_bytes = arguments.memory_bytes / shards;
  options.memory_bytes = arguments.memory_bytes;
  options.row_cache_bytes = plan.row_cache_bytes;
  options.coordinator.bytes_max = options.batch_answers_bytes_max = 2 * plan.queue_bytes;
  options.parked_messages_bytes_max = plan.queue_bytes / 2 / shards;
  options.key_index.buckets_max = share_bytes / 4096;  // At most 1/64 of the budget.
  options.eviction.uses_max = std::min<std::size_t>(share_bytes / 1024, kKeyUsesMax);
  options.summaries.cached_max =
      std::min(options.summaries.cached_max, share_bytes / kBudgetBytesPerSummary);
  options.summaries.score_bytes_max = share_bytes / 16;
  options.notes = local::NoteBudget(share_bytes / kBudgetBytesPerNote);
}

}  // namespace

DiskSetup DiskSetupOf(const Arguments& arguments, const ShardPlan& plan) {
  DiskSetup setup;
  setup.topology = plan.topology;
  setup.owner = local::DiskOwner::Of(plan.topology, plan.member());
  io::RocksdbStorage::Options& store = setup.options;
  store.path = io::StoreDirectory(arguments.data).ShardPath(plan.shard);
  store.env = arguments.env;
  const io::MemoryPlan memory = io::PlanMemory(arguments.memory_bytes, plan.shards);
  store.cache_bytes = memory.block_cache_bytes;
  store.data_buffer_bytes =
      io::StaggeredBufferBytes(plan.member().number, memory.data_buffer_bytes);
  store.small_buffer_bytes = memory.small_buffer_bytes;
  store.compaction_threads = static_cast<int>(std::clamp(io::AvailableCores() / 2, 1U, 8U));
  store.flush_threads = static_cast<int>(plan.shards);
  // HTTP and Redis connections may each take a quarter of the limit too.
  const std::size_t files = std::clamp<std::size_t>(
      AllowManyFiles(arguments.connections.connections_max) / 4, 512, 1 << 20);
  store.open_files_max = static_cast<int>(files / plan.shards);
  setup.reserve_bytes = (arguments.reserve_mb << 20) / 4;
  setup.is_salvage_ordered = arguments.salvage;
  setup.salvage_command = "meridiand --topology " + arguments.topology + " --name " +
                          arguments.name + " --data " + arguments.data + " --salvage";
  setup.command_line = arguments.command_line;
  return setup;
}

// The store has to be opened with its share of the memory, so this reads the copy of its view.
unsigned ShardsToPlanFor(const Arguments& arguments, const topology::Topology& file,
                         ProcessId node) {
  local::DiskIdentity identity(local::DiskOwner::Of(file, node));
  if (const auto copy = io::ReadFile(io::StoreDirectory(arguments.data).OwnerPath()))
    identity.OfferCopy(*copy);
  const topology::Region* const stored =
      identity.view() ? identity.view()->layout.topology.FindRegion(node.region) : nullptr;
  return (stored != nullptr ? stored : file.FindRegion(node.region))->shards;
}

NodeShard::NodeShard(const Arguments& arguments, ShardPlan plan)
    : plan_(std::move(plan)),
      log_(plan_.shard == 0 ? arguments.name : arguments.name + '/' + std::to_string(plan_.shard)),
      own_(DiskSetupOf(arguments, plan_), log_) {}

Result<std::unique_ptr<NodeShard>> NodeShard::Open(const Arguments& arguments, ShardPlan plan,
                                                   const Signer& signer) {
  const Result<Bytes> chance = io::SecretRandomBytes(8);
  if (!chance) return chance.failure();
  std::unique_ptr<NodeShard> shard(new NodeShard(arguments, std::move(plan)));
  OwnDisk& own = shard->own_;
  if (const Result<Done> opened = own.Open(); !opened) return opened.failure();
  const std::string path = io::StoreDirectory(arguments.data).ShardPath(shard->plan_.shard);
  shard->disk_ = std::make_unique<io::LastingStorage>(
      own.storage(), path, io::LastingStorage::Options{.low_bytes = arguments.reserve_mb << 20});
  shard->verifier_ = std::make_unique<io::TableVerifier>(
      own.storage(), io::TableVerifier::Options{}, [&own](const Error& error) { own.Stop(error); });
  node::RingNodeOptions options;
  options.topology = shard->plan_.topology;
  options.self = shard->plan_.member();
  options.chance = HashOf(*chance);
  options.gauge = shard->disk_.get();
  options.loading.disk_birth = io::BirthOf(path + "/IDENTITY");
  Tune(arguments, shard->plan_.shards, options);
  shard->machine_ =
      std::make_unique<node::RingNode>(std::move(options), *shard->disk_, signer, shard->log_);
  return shard;
}

bool NodeShard::Close() {
  machine_.reset();
  verifier_.reset();
  disk_.reset();
  const Result<Done> closed = own_.storage().Close();
  if (!closed) log_.Write(Severity::kError, "closing the disk: " + closed.error().message);
  return closed.has_value();
}

io::Driver::Options NodeShard::DriverOptions() {
  io::Driver::Options options;
  options.self = plan_.member();
  options.apply = [this](const WriteBatch& batch) {
    Result<Done> applied = disk_->Apply(batch);
    if (applied) own_.OnApplied(batch, *disk_);
    return applied;
  };
  options.commit = [this](BatchId up_to) { committer_->Request(up_to); };
  options.prefetch = [this](std::vector<Prefetch> reads) { prefetcher_->Add(std::move(reads)); };
  return options;
}

NodeShard::Attachment::Attachment(NodeShard& shard, io::Driver& driver) : shard_(shard) {
  shard.driver_ = &driver;
  shard.prefetcher_ = std::make_unique<io::Prefetcher>(
      shard.own_.storage(), [&driver](std::uint64_t id) { driver.Prefetched(id); },
      std::max(io::Prefetcher::kUsualThreads / shard.plan_.shards, kReadersOfAShardLeast));
  shard.committer_ = std::make_unique<io::Committer>([&shard] { return shard.disk_->Sync(); },
                                                     [&driver](Result<Done> synced, BatchId up_to) {
                                                       driver.Committed(std::move(synced), up_to);
                                                     });
}

NodeShard::Attachment::~Attachment() {
  shard_.disk_->GiveUp();
  shard_.committer_.reset();
  shard_.prefetcher_.reset();
}

// A new view, or a home that has moved, may change who must hear from this node during a long turn.
void NodeShard::KeepSignsOfLife(io::Driver& driver) {
  driver.AfterTurn(
      [&driver, &machine = *machine_, view = std::optional<std::uint64_t>()]() mutable {
        const topology::Ring& ring = machine.ring();
        node::HomeLogs& logs = machine.home_logs();
        if (std::exchange(view, ring.view()) == ring.view() && !logs.TakeChangeOfNotices()) return;
        std::vector<Message> signs = SignsOfLifeIn(ring);
        signs.insert(signs.end(), logs.busy_notices().begin(), logs.busy_notices().end());
        driver.SetSignsOfLife(std::move(signs));
      });
}

void NodeShard::Submit(std::shared_ptr<api::Exchange> exchange, io::Driver::Answered answered) {
  const auto* const admin = std::get_if<api::AdminCommand>(&exchange->command);
  const bool is_status = std::get_if<api::GetStatus>(admin) != nullptr;
  if (is_status || std::get_if<api::GetMetrics>(admin) != nullptr) {
    answered = [this, is_status, told = std::move(answered)](const Bytes& body) {
      told(WithStore(body, is_status));
    };
  }
  driver_->Submit(std::move(exchange), std::move(answered));
}

Bytes NodeShard::WithStore(const Bytes& body, bool is_status) const {
  api::ClientAnswer answer = OrStop(api::DecodeAnswer(body));
  if (answer.status != api::Status::kOk) return body;
  Bytes& value = answer.values.at(0);
  if (is_status) {
    nlohmann::json status = nlohmann::json::parse(value);
    status["damaged_stores"] = own_.CountDamagedStores();
    value = status.dump();
  } else {
    api::MetricSet all = OrStop(api::DecodeMetrics(value));
    api::Report report("meridian_node_");
    own_.Describe(report);
    std::ranges::copy(report.metrics().metrics, std::back_inserter(all.metrics));
    value = api::EncodeMetrics(all);
  }
  return api::EncodeAnswer(answer);
}

}  // namespace meridian::apps
