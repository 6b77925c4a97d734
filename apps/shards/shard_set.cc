#include "shards/shard_set.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "io/rocksdb/memory_plan.h"

namespace meridian::apps {
namespace {

// With less, a shard's threads and tables take most of its part.
constexpr std::uint64_t kBudgetBytesOfAShardLeast = std::uint64_t{128} << 20;

}  // namespace

ShardSet::ShardSet(const Arguments& arguments, NodeShard& first, const Security& security)
    : arguments_(arguments),
      first_(first),
      security_(security),
      queued_bytes_(io::BudgetForRelays(arguments.connections.queue_bytes)) {}

ShardSet::Threads::Threads(ShardSet& set, Process& process) : set_(set) {
  set.process_ = &process;
  set.dispatchers_.emplace_back(set, process.loop(),
                                std::bind_front(&NodeShard::Submit, &set.first_));
  set.FollowView();
  process.driver().AfterTurn([&set] { set.FollowView(); });
  const std::uint64_t budget = set.arguments_.memory_bytes;
  const unsigned shards = set.first_.plan().shards;
  set.governor_.emplace(
      io::CacheShare{budget, shards * io::PlanMemory(budget, shards).block_cache_bytes},
      set.CachesOfAll());
}

Result<Done> ShardSet::Threads::AwaitOpen() {
  Result<Done> all = Done{};
  set_.ForEachOther(set_.started_, [&](ShardThread& thread) {
    if (Result<Done> opened = thread.AwaitOpen(); all) all = std::move(opened);
  });
  return all;
}

bool ShardSet::Threads::Join() {
  set_.governor_.reset();
  bool are_closed = true;
  set_.ForEachOther(set_.started_, [&](ShardThread& thread) { are_closed &= thread.Join(); });
  return are_closed;
}

// A shard that has left keeps next to nothing in its cache, so it takes no share.
io::MemoryGovernor::Cache ShardSet::CachesOfAll() {
  const auto for_each = [this](const std::function<void(const io::RocksdbStorage&)>& use) {
    use(first_.store());
    ForEachOther(started_, [&](const ShardThread& thread) { thread.WithStore(use); });
  };
  return {
      [for_each] {
        std::uint64_t bytes = 0;
        for_each([&](const io::RocksdbStorage& store) { bytes += store.CachedBytes(); });
        return bytes;
      },
      [this, for_each](std::uint64_t capacity) {
        for_each([&](const io::RocksdbStorage& store) { store.ResizeCache(capacity / serving_); });
      }};
}

void ShardSet::FollowView() {
  const topology::Ring& ring = first_.machine().ring();
  if (is_draining_ || std::exchange(view_, ring.view()) == ring.view()) return;
  const unsigned before = started_;
  node::ShardMap map(ring, started_);
  while (started_ < map.running_shards()) StartShard();
  if (started_ == 1) return;
  if (started_ > before && arguments_.memory_bytes / started_ < kBudgetBytesOfAShardLeast) {
    process_->log().Write(Severity::kWarning,
                          std::to_string(started_) + " shards need --memory " +
                              std::to_string(started_ * (kBudgetBytesOfAShardLeast >> 20)) +
                              "M; with less, this node may exceed its budget");
  }
  serving_ = map.serving_shards();
  map_.Set(std::move(map));
  ++map_version_;
}

void ShardSet::StartShard() {
  const topology::Ring& ring = first_.machine().ring();
  const unsigned shard = started_;
  ShardPlan plan{{}, ring.self(), shard, ring.running_shards()};
  plan.topology = *ring.TopologyWith(plan.member());
  const RingPeerList& peers = process_->ring_peers();
  io::ZmqRing::Options options = process_->ring_options();
  options.self = plan.member();
  options.shard = shard;
  options.peers = peers.endpoints;
  const auto keys = options.keys ? std::make_shared<io::RingKeys>(*options.keys) : nullptr;
  options.keys = keys;
  const auto failed = [this](const Error& error) {
    boost::asio::post(process_->loop(), [this, error] { process_->Fail(error); });
  };
  const auto ended = [this] {
    boost::asio::post(process_->loop(), [this] {
      ++ended_;
      process_->driver().CheckDrainedSoon();
    });
  };
  threads_.at(shard) = std::make_unique<ShardThread>(
      arguments_, ShardThread::Setup{plan, security_.signer->Clone(), process_->zmq(),
                                     std::move(options), keys, failed, ended});
  ++started_;
}

ShardSet::Dispatcher::Dispatcher(ShardSet& set, boost::asio::io_context& loop,
                                 io::ServeExchange to_first)
    : set_(set),
      loop_(loop),
      to_first_(std::move(to_first)),
      router_([this](unsigned shard, std::shared_ptr<api::Exchange> exchange,
                     node::ShardRouter::Answered answered) {
        shard == 0 ? to_first_(std::move(exchange), std::move(answered))
                   : RelayTo(shard).Submit(std::move(exchange), std::move(answered));
      }) {}

io::RequestRelay& ShardSet::Dispatcher::RelayTo(unsigned shard) {
  std::optional<io::RequestRelay>& relay = relays_.at(shard);
  if (relay) return *relay;
  ShardThread& thread = *set_.threads_.at(shard);
  return relay.emplace(loop_, thread.loop(), set_.queued_bytes_,
                       std::bind_front(&ShardThread::Submit, &thread));
}

void ShardSet::Dispatcher::Submit(std::shared_ptr<api::Exchange> exchange,
                                  std::function<void(Bytes)> answered) {
  const std::uint64_t version = set_.map_version_;
  const bool is_of_process = &loop_ == &set_.process_->loop();
  if (version == 0 || (!is_of_process && node::NeedsOneRouter(*exchange)))
    return to_first_(std::move(exchange), std::move(answered));
  if (std::exchange(map_version_, version) != version) map_ = set_.map_.Get();
  const std::shared_ptr<const node::ShardMap> map = map_;  // An answer may lead back here.
  router_.Submit(*map, std::move(exchange), std::move(answered));
}

void ShardSet::Submit(std::shared_ptr<api::Exchange> exchange,
                      std::function<void(Bytes)> answered) {
  dispatchers_.front().Submit(std::move(exchange), std::move(answered));
}

io::ServeExchange ShardSet::ServeFrom(boost::asio::io_context& loop, io::ServeExchange to_home) {
  return std::bind_front(&Dispatcher::Submit,
                         &dispatchers_.emplace_back(*this, loop, std::move(to_home)));
}

// The first shard refuses what is no command, and everything while the process ends.
void ShardSet::SubmitEncoded(Bytes request, std::function<void(Bytes)> answered) {
  io::Driver& driver = process_->driver();
  if (started_ == 1 || is_draining_) return driver.Submit(std::move(request), std::move(answered));
  Result<api::Command> command = api::DecodeCommand(request);
  if (!command) return driver.Submit(std::move(request), std::move(answered));
  const auto exchange = api::ExchangeOf(std::move(*command), request.size());
  Submit(exchange, [this, exchange, told = std::move(answered)](Bytes body) {
    told(body.empty() ? api::EncodeAnswer(exchange->answer) : std::move(body));
    if (std::exchange(is_flush_posted_, true)) return;
    boost::asio::post(process_->loop(), [this] {
      is_flush_posted_ = false;
      flush_();
    });
  });
}

void ShardSet::Pass(unsigned shard, Message message) {
  if (shard == 0) {
    boost::asio::post(process_->loop(), [this, message = std::move(message)]() mutable {
      process_->driver().Deliver(std::move(message));
    });
  } else if (shard < started_) {
    threads_.at(shard)->Deliver(std::move(message));
  }
}

void ShardSet::Pass(unsigned shard, zmq::message_t frame, std::string user) {
  if (shard < started_) threads_.at(shard)->Deliver(std::move(frame), std::move(user));
}

void ShardSet::SetPeers(const RingPeerList& peers) {
  ForEachOther(started_, [&](ShardThread& thread) { thread.SetPeers(peers); });
}

void ShardSet::UseSecrets(const std::vector<Bytes>& of_ring, const std::vector<Bytes>& signing) {
  ForEachOther(started_, [&](ShardThread& thread) { thread.UseSecrets(of_ring, signing); });
}

void ShardSet::Drain(Instant deadline) {
  is_draining_ = true;
  ForEachOther(started_, [&](ShardThread& thread) { thread.Drain(deadline); });
}

void ShardSet::OnServersClosed() {
  ForEachOther(started_, [](ShardThread& thread) { thread.OnServersClosed(); });
}

std::vector<const io::ThreadLoad*> ShardSet::Loads() const {
  std::vector<const io::ThreadLoad*> loads;
  ForEachOther(serving_, [&](const ShardThread& thread) { loads.push_back(&thread.load()); });
  return loads;
}

std::string ShardSet::WhyLoading() const {
  std::string why;
  ForEachOther(serving_, [&](const ShardThread& thread) {
    if (why.empty()) why = thread.WhyLoading();
  });
  return why;
}

redis::EndedKeys ShardSet::CountEndedKeys() const {
  redis::EndedKeys all{};
  ForEachOther(started_, [&](const ShardThread& thread) {
    all.evicted += thread.ended_keys().evicted;
    all.expired += thread.ended_keys().expired;
  });
  return all;
}

}  // namespace meridian::apps
