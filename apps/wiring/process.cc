#include "wiring/process.h"

#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/beast/core/string.hpp>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "api/admin_event.h"
#include "api/request_rules.h"
#include "base/printable.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/signals.h"
#include "io/security/certificate.h"
#include "redis/databases.h"
#include "topology/databases.h"
#include "topology/merged_databases.h"
#include "topology/size_settings.h"
#include "topology/topology_text.h"
#include "wiring/listen_address.h"
#include "wiring/system_map.h"

namespace meridian::apps {
namespace {

constexpr Duration kDrainFor = std::chrono::seconds(10);
constexpr rlim_t kFilesWanted = 65536;
// HTTP gets this part of them, and clients of Redis as much; the database takes another, the ring
// and the client library the rest.
constexpr std::size_t kPartForClients = 4;
// The unauthenticated connections of a ZeroMQ port get at most this part.
constexpr std::size_t kPartForUnauthenticated = 16;
// Fewer connections than this are worth a warning.
constexpr std::size_t kFewConnections = 1024;
// Each peer of the region takes a socket, and two more for its monitor.
constexpr int kZmqSocketsMax = 8192;
constexpr std::size_t kBodiesBytesLeast = std::size_t{24} << 20;  // A batch's results fit.

constexpr auto kLookAtKeys = std::chrono::seconds(2);
constexpr auto kWarnBefore = std::chrono::days(30);
constexpr auto kWarnEach = std::chrono::hours(24);

// Returns the ring addresses of the other processes of that one's region.
io::PeerBook RingPeersIn(const topology::Topology& topology, ProcessId self) {
  io::PeerBook peers{topology.epoch};
  const topology::Region* const region = topology.FindRegion(self.region);
  if (region == nullptr) return peers;
  for (const topology::Node& node : region->nodes)
    peers.endpoints[NodeProcess(self.region, node.id)] = {node.ring.host, node.ring.port};
  for (const topology::Gateway& gateway : region->gateways)
    peers.endpoints[{self.region, Role::kGateway, gateway.id}] = {gateway.ring.host,
                                                                  gateway.ring.port};
  peers.endpoints.erase(self);
  return peers;
}

// The nodes of the former layout count for as long as they may have rows to hand over.
io::PeerBook RingPeers(const topology::Ring& ring) {
  io::PeerBook peers = RingPeersIn(ring.topology(), ring.self());
  if (const topology::Topology* const former = ring.former_topology())
    peers.endpoints.merge(RingPeersIn(*former, ring.self()).endpoints);
  return peers;
}

std::map<ProcessId, std::string> ZmqEndpoints(const io::PeerEndpoints& peers) {
  std::map<ProcessId, std::string> endpoints;
  for (const auto& [peer, at] : peers) endpoints[peer] = ZmqEndpoint({at.host, at.port});
  return endpoints;
}

// Of this region: whom the ring listens to.
std::map<ProcessId, std::string> NamesInRing(const topology::Ring& ring) {
  std::map<ProcessId, std::string> names;
  for (const auto& [process, endpoint] : RingPeers(ring).endpoints) {
    names[process] = ring.topology().NameOf(process);
    const topology::Topology* former = ring.former_topology();
    if (names[process] != ToString(process) || former == nullptr) continue;
    names[process] = former->NameOf(process);  // it leaves
  }
  return names;
}

// The ZeroMQ ports do not tell whom they have refused, and a node without its peers is of no use.
void WarnOfUntrustedPeers(const topology::Ring& ring, const io::Exposure& exposure, Log& log) {
  if (exposure.trusted.empty()) return;
  for (const auto& [peer, at] : RingPeers(ring).endpoints) {
    boost::system::error_code is_name;
    io::AddressOf(at.host, is_name);
    if (is_name || at.host == "localhost" || io::MayConnect(at.host, exposure)) continue;
    log.Write(Severity::kError, ring.topology().NameOf(peer) + " is at " + at.host +
                                    ", which is not in a --trusted-network, so it cannot connect");
  }
}

std::vector<const io::ThreadLoad*> LoadsOf(const io::HistorySampler& own,
                                           const OtherShards* others) {
  std::vector<const io::ThreadLoad*> loads;
  if (others != nullptr) loads = others->Loads();
  loads.insert(loads.begin(), &own.load());
  return loads;
}

bool Say(const std::string& what, const Error& error) {
  std::fprintf(stderr, "%s\n", Printable(what + ": " + error.message).c_str());
  return false;
}

}  // namespace

std::optional<topology::Topology> ReadTopology(const std::string& file) {
  const Result<Bytes> text = io::ReadFile(file);
  if (!text) {
    Say("topology", text.error());
    return std::nullopt;
  }
  auto parsed = topology::ParseTopology(*text);
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    std::fputs(topology::FormatMistakes(file, *mistakes).c_str(), stderr);
    return std::nullopt;
  }
  return std::get<topology::Topology>(std::move(parsed));
}

std::string ZmqEndpoint(const topology::Address& address) {
  return "tcp://" + ToString(address);
}

// The largest request has to fit into each shard. The servers bound all of them together.
void BoundQueues(std::size_t queue_bytes, unsigned shards, io::Driver::Options& options) {
  options.requests_bytes_max = queue_bytes;
  options.inbox_bytes_max = queue_bytes / shards;
  options.held_bytes_max = 4 * queue_bytes / shards;
}

Process::Process(std::string name, Machine& machine, io::Driver::Options options,
                 Security& security, ConnectionOptions connections)
    : name_(name),
      security_(security),
      log_(std::move(name)),
      connections_max_(connections.connections_max),
      queue_bytes_(connections.queue_bytes),
      memory_bytes_(connections.memory_bytes),
      sentinel_names_(std::move(connections.sentinel_names)),
      connection_loops_(loop_, connections.threads, queue_bytes_),
      zmq_(static_cast<int>(std::max(connections.threads, 1U)), kZmqSocketsMax),
      signals_(loop_, SIGINT, SIGTERM),
      key_timer_(loop_) {
  security_.exposure.refused = [this](const std::string& peer) {
    refusals_.Tell("network", peer, "it is not in a --trusted-network");
  };
  options.fatal = [this](const Error& error) { Fail(error); };
  BoundQueues(connections.queue_bytes, connections.shards, options);
  driver_ = std::make_unique<io::Driver>(loop_, machine, std::move(options));
}

void Process::Fail(const Error& error) {
  log_.Write(Severity::kError, "stopping: " + error.message);
  status_ = 1;
  loop_.stop();
}

void Process::UseShards(OtherShards& shards) {
  other_shards_ = &shards;
  connection_loops_.RouteBy(std::bind_front(&OtherShards::ServeFrom, &shards));
}

io::ServeExchange Process::ServeExchanges() {
  if (other_shards_ != nullptr) return std::bind_front(&OtherShards::Submit, other_shards_);
  return [this](std::shared_ptr<api::Exchange> request, std::function<void(Bytes)> answered) {
    driver_->Submit(std::move(request), std::move(answered));
  };
}

// The ring, the port and the server refer to the driver in what they have under way.
Process::~Process() {
  connection_loops_.Stop();
  redis_.reset();
  sentinel_.reset();
  http_.reset();
  ring_.reset();
  driver_.reset();
}

topology::Address Process::ListenAt(const topology::Topology& topology,
                                    const topology::Address& port) const {
  return ListenAddress(topology, name_, port, security_.exposure);
}

io::UnauthenticatedLimits Process::unauthenticated_limits() const {
  io::UnauthenticatedLimits limits;
  limits.connections =
      std::min(limits.connections, AllowManyFiles(connections_max_) / kPartForUnauthenticated);
  return limits;
}

bool Process::OpenRing(const topology::Topology& file, const topology::Ring& ring,
                       const topology::Address& bind) {
  if (security_.credentials && !UseRingKeys(ring)) return false;
  WarnOfUntrustedPeers(ring, security_.exposure, log_);
  ring_peers_ = std::make_unique<io::MovedPeers>(RingPeersIn(file, ring.self()));
  ring_peers_->SetInForce(RingPeers(ring));
  ListPeers(ring);
  io::ZmqRing::Options options{ring.self(), ZmqEndpoint(ListenAt(ring.topology(), bind)),
                               peer_list_.endpoints};
  if (OtherShards* const others = other_shards_) {
    options.pass_message = [others](unsigned shard, Message message) {
      others->Pass(shard, std::move(message));
    };
    options.pass_frame = [others](unsigned shard, zmq::message_t frame, std::string user) {
      others->Pass(shard, std::move(frame), std::move(user));
    };
  }
  options.queue_bytes_max =
      CommandLimits{.growth = CommandLimits::GrowthAt(memory_bytes_)}.peer_queue_bytes();
  // A frame has about a MiB, unless it holds a larger row.
  options.frames_received_max = static_cast<int>(queue_bytes_ >> 20);
  options.keys = ring_keys_;
  options.unauthenticated = unauthenticated_limits();
  options.refused = [this](const std::string& who, const std::string& why) {
    refusals_.Tell("ring", who, why);
  };
  options.exposure = security_.exposure;
  options.speaks = speaks_;
  options.system = ring.topology().system;
  options.met_foreign = [this, own = options.system](const std::string& system, ProcessId from) {
    log_.Write(Severity::kError, "messages of system \"" + system + "\" (" + ToString(from) +
                                     ") come to this process, which is of \"" + own +
                                     "\": they are dropped; correct the ring addresses there");
  };
  ring_options_ = std::move(options);
  auto opened = io::ZmqRing::Open(loop_, zmq_, ring_options_, [this](Message message) {
    driver_->Deliver(std::move(message));
  });
  if (!opened) return Say("ring address", opened.error());
  ring_ = std::move(*opened);
  role_ = ring.self().role;
  view_ = ring.view();
  PublishView(ring);
  if (role_ == Role::kNode) WatchFromOutside();
  driver_->UseRing(*ring_);
  driver_->AfterTurn([this, &ring] { FollowView(ring); });
  return true;
}

void Process::FollowFormat(const local::FormatGossip& formats) {
  speaks_ = formats.speaks();
  driver_->AfterTurn([this, &formats] {
    speaks_ = formats.speaks();
    if (ring_) ring_->Speak(speaks_);
    if (!formats.HasGivenUp() || is_stopping_) return;
    log_.Write(Severity::kError, "stopping, with nothing changed: " + formats.Objection());
    status_ = kCannotStart;
    is_stopping_ = true;
    boost::asio::post(loop_, [this] { Stop(); });
  });
}

void Process::PublishView(const topology::Ring& ring) {
  const topology::Topology& topology = ring.topology();
  served_view_.Set({redis::DatabasesIn(ring), topology.redis_cluster, topology.cors, MapOf(ring),
                    AdviceForAHome(topology, ring.self().region),
                    api::WitnessesFor(topology, ring.self().region),
                    api::LimitsIn(ring, memory_bytes_)});
  if (role_ == Role::kNode) steering_.Follow(ring);
  WarnOfSmallBudget(topology.limits);
}

void Process::WarnOfSmallBudget(const topology::Limits& limits) {
  if (std::exchange(judged_value_bytes_, limits.value_bytes) == limits.value_bytes) return;
  if (CommandLimits::GrowthAt(memory_bytes_) >= CommandLimits::GrowthForValue(limits.value_bytes))
    return;
  log_.Write(Severity::kWarning, "this node has --memory " + std::to_string(memory_bytes_ >> 20) +
                                     "M, but " + NoteOnBudget(limits));
}

void Process::FollowView(const topology::Ring& ring) {
  if (std::exchange(view_, ring.view()) != ring.view()) {
    PublishView(ring);
    if (ring_keys_) ring_keys_->SetProcesses(NamesInRing(ring));
    ring_peers_->SetInForce(RingPeers(ring));
  }
  if (!ring_peers_->TakeChange()) return;
  ListPeers(ring);
  ring_->SetPeers(peer_list_.endpoints);
  if (other_shards_ != nullptr) other_shards_->SetPeers(peer_list_);
}

void Process::ListPeers(const topology::Ring& ring) {
  peer_list_ = {ZmqEndpoints(ring_peers_->ToDial()), NamesInRing(ring)};
}

// Before any socket binds: nobody would judge who connects.
bool Process::UseRingKeys(const topology::Ring& ring) {
  ring_keys_ = std::make_shared<io::RingKeys>(security_.credentials->now().ring_secrets, name_);
  ring_keys_->SetProcesses(NamesInRing(ring));
  auto doorkeeper = io::ZapHandler::Open(
      loop_, zmq_, [this](const io::ZapRequest& request) { return Identify(request); });
  if (!doorkeeper) return Say("ring address", doorkeeper.error());
  doorkeeper_ = std::move(*doorkeeper);
  NoteKeysInUse();
  WatchKeys();
  return true;
}

std::optional<std::string> Process::Identify(const io::ZapRequest& request) {
  if (request.domain == io::kClientDomain) return "client";  // its token says who it is
  if (const auto process = ring_keys_->WhoHas(request.key)) return ToString(*process);
  refusals_.Tell("ring", io::UnmappedHost(request.address),
                 "its key is not that of a process of this region");
  return std::nullopt;
}

std::optional<io::CurveKeys> Process::client_keys() const {
  return ring_keys_ ? std::optional(ring_keys_->client_ports()) : std::nullopt;
}

io::CheckToken Process::token_check() const {
  return [this](std::string_view token) { return security_.credentials->Check(token); };
}

std::function<api::TokenHold()> Process::token_hold() const {
  return [this] { return security_.token_hold->load(); };
}

void Process::WatchKeys() {
  WarnOfEnd();
  key_timer_.expires_after(kLookAtKeys);
  key_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    RefreshKeys();
    WatchKeys();
  });
}

void Process::RefreshKeys() {
  // A new key is reported one look later. By then, what was sent with the old one has arrived and
  // clients have reloaded their files too, so the next step of a rotation may follow at once.
  if (std::exchange(has_rebound_, false)) NoteKeysInUse();
  const Result<bool> changed = security_.credentials->Refresh();
  std::string trouble =
      changed ? "" : "keeping the current credentials: " + changed.error().message;
  if (must_rebind_ || (changed && *changed)) {
    const Result<Done> used = UseNewCredentials();
    must_rebind_ = !used;
    if (!used) trouble = "restart this process to use the new credentials: " + used.error().message;
  }
  if (std::exchange(key_trouble_, trouble) != trouble && !trouble.empty()) {
    log_.Write(Severity::kError, trouble);
  }
}

Result<Done> Process::UseNewCredentials() {
  const io::Credentials& now = security_.credentials->now();
  security_.signer->Use(now.signing_secrets);
  const io::CurveKeys before = ring_keys_->own();
  ring_keys_->SetSecrets(now.ring_secrets);
  if (other_shards_ != nullptr) other_shards_->UseSecrets(now.ring_secrets, now.signing_secrets);
  if (Result<Done> bound = ring_->Rebind(); !bound) return bound;
  if (Result<Done> bound = rebind_clients_(); !bound) return bound;
  has_rebound_ = ring_keys_->own() != before;
  if (!has_rebound_) NoteKeysInUse();
  warned_at_.reset();
  log_.Write(Severity::kInfo, "new credentials are in use");
  const auto facts = io::DescribeCertificate(now.certificate);
  driver_->Submit(api::EncodeAttributed({}, api::NoteCredentials{facts ? facts->fingerprint : ""}),
                  [](const Bytes&) {});
  return Done{};
}

void Process::NoteKeysInUse() {
  const auto facts = io::DescribeCertificate(security_.credentials->now().certificate);
  if (facts) certificate_ = facts->fingerprint;
}

void Process::WarnOfEnd() {
  const Moment now = io::Now();
  const Duration left =
      security_.credentials->ends_at().time_since_epoch() - now.wall.time_since_epoch();
  const bool was_warned = warned_at_ && now.monotonic - *warned_at_ < kWarnEach;
  if (left > kWarnBefore || was_warned) return;
  warned_at_ = now.monotonic;
  const auto facts = io::DescribeCertificate(security_.credentials->now().certificate);
  const bool is_own = facts && facts->ends == security_.credentials->ends_at();
  const std::string whose = is_own ? "its certificate " : "its CA certificate ";
  const std::string act =
      std::string(": `meridian credentials ") + (is_own ? "issue" : "rotate") + "` makes a new one";
  const auto days = std::chrono::duration_cast<std::chrono::days>(left).count();
  log_.Write(Severity::kWarning, left.count() > 0
                                     ? whose + "expires in " + std::to_string(days) + " days" + act
                                     : whose +
                                           "has expired, and neither other regions nor TLS clients "
                                           "can connect" +
                                           act);
}

io::Neighbours Process::Neighbours() {
  return {[this] { return served_view_.Get()->map; },
          [this] {
            return security_.credentials ? security_.credentials->tls(io::TlsPeer::kGateway)
                                         : io::TlsContext();
          }};
}

void Process::WatchFromOutside() {
  outside_watch_ = std::make_shared<io::OutsideWatch>(
      loop_.get_executor(),
      [this](Bytes request, std::function<void(Bytes)> answered) {
        driver_->Submit(std::move(request), std::move(answered));
      },
      [this] { return served_view_.Get()->witnesses; }, Neighbours());
  outside_watch_->Start();
}

void Process::AddLoads(api::MetricSet& set) const {
  const std::vector<const io::ThreadLoad*> loads = LoadsOf(sampler_, other_shards_);
  for (std::size_t shard = 0; shard < loads.size(); ++shard) {
    set.metrics.push_back({api::MetricKind::kCounter,
                           "meridian_deciding_thread_cpu_seconds_total",
                           "CPU time of a thread that executes this process's requests.",
                           {},
                           Milliseconds(loads[shard]->used()),
                           api::kMilliseconds});
    if (loads.size() > 1) set.metrics.back().labels["shard"] = std::to_string(shard);
  }
}

// What /status and /metrics tell of every process: its protocol, how busy it is, and when its
// certificates end.
void Process::AddFacts(io::HttpExtras& extras) {
  extras.status = [this, others = std::move(extras.status)] {
    nlohmann::json status = others ? nlohmann::json::parse(others()) : nlohmann::json::object();
    status["version"] = MERIDIAN_VERSION;
    status["protocol"] = speaks_;
    std::vector<int> busy;
    for (const io::ThreadLoad* const load : LoadsOf(sampler_, other_shards_))
      busy.push_back(load->percent());
    status["busy_percent"] = std::ranges::max(busy);
    if (busy.size() > 1) status["shards_busy_percent"] = busy;
    const std::string why_cut_off = outside_watch_ ? outside_watch_->WhyCutOff() : "";
    if (!why_cut_off.empty()) status["why_cut_off"] = why_cut_off;
    if (security_.credentials) {
      const std::chrono::milliseconds end = security_.credentials->ends_at().time_since_epoch();
      status["keys"] = {{"certificate", certificate_}, {"end_ms", end.count()}};
    }
    return status.dump();
  };
  extras.metrics = [this, others = std::move(extras.metrics)] {
    api::MetricSet set = others ? others() : api::MetricSet();
    const auto add = [&](const char* name, const char* help, std::int64_t value) {
      set.metrics.push_back({api::MetricKind::kGauge, name, help, {}, value});
    };
    if (redis_) redis_->AddMetrics(set);
    add("meridian_protocol", "The newest protocol that this process speaks.", speaks_);
    set.metrics.push_back({api::MetricKind::kGauge,
                           "meridian_clock_timestamp_seconds",
                           "What this process's wall clock shows.",
                           {},
                           Milliseconds(io::Now().wall.time_since_epoch()),
                           api::kMilliseconds});
    AddLoads(set);
    if (!security_.credentials) return set;
    add("meridian_certificate_end_timestamp_seconds",
        "When the first of this process's certificates expires.",
        security_.credentials->ends_at().time_since_epoch().count());
    return set;
  };
}

std::size_t Process::ConnectionsMax(const std::string& over) {
  const std::size_t files = AllowManyFiles(connections_max_);
  const std::size_t most = files / kPartForClients;
  if (most >= connections_max_) return connections_max_;
  log_.Write(most < kFewConnections ? Severity::kWarning : Severity::kInfo,
             "only " + std::to_string(files) + " files may be open (ulimit -Hn): at most " +
                 std::to_string(most) + " connections over " + over);
  return most;
}

std::optional<io::ServerAccess> Process::AccessOf(const std::string& door) {
  if (!security_.credentials) return std::nullopt;
  return io::ServerAccess{[this] { return security_.credentials->tls(io::TlsPeer::kClient); },
                          token_check(),
                          [this, door](const std::string& who, const std::string& why) {
                            refusals_.Tell(door, who, why);
                          }};
}

std::optional<io::ServerAccess> Process::RedisAccessOf(const std::string& door) {
  std::optional<io::ServerAccess> access = AccessOf(door);
  if (access) access->check = std::bind_front(&Security::CheckRedisLogin, &security_);
  return access;
}

// Its commands and replies are small, so it takes little of the memory budget.
bool Process::OpenSentinel(const topology::Address& own, io::redis::RedisOptions options,
                           const io::ServeExchange& serve) {
  options.host = own.host;
  options.port = own.port;
  options.is_sentinel = true;
  options.history = nullptr;
  options.limits = [] { return CommandLimits{.value_bytes = std::size_t{64} << 10}; };
  options.backlog_bytes_max = std::size_t{64} << 10;
  options.bytes_max = options.all_backlogs_bytes_max = std::size_t{4} << 20;
  sentinel_ = std::make_unique<io::redis::RedisServer>(
      connection_loops_, std::move(options), serve, [] { return std::vector<redis::Database>(); },
      RedisAccessOf("sentinel"));
  const Result<Done> started = sentinel_->Start();
  return started || Say("sentinel address", started.error());
}

bool Process::OpenRedis(const topology::Topology& topology, const topology::Node& node,
                        const std::string& why_loading) {
  if (node.redis.port == 0) return true;
  io::redis::RedisOptions options;
  const topology::Address own = ListenAt(topology, node.redis);
  options.history = &history_;
  options.host = own.host;
  options.port = own.port;
  options.node = name_;
  options.gate = &steering_.gate();
  options.exposure = security_.exposure;
  options.is_tls_optional = security_.is_redis_tls_optional;
  options.limits = [this] { return served_view_.Get()->limits; };
  options.on_over_limit = [this](const std::string& who, const std::string& why) {
    refusals_.Tell("redis", who, why);
  };
  options.connections_max = ConnectionsMax("the Redis protocol");
  options.bytes_max = std::min(options.bytes_max, 9 * queue_bytes_);
  options.large_requests_bytes_max = queue_bytes_ / 4;
  options.backlog_bytes_max = 2 * queue_bytes_;
  options.all_backlogs_bytes_max = 4 * queue_bytes_;
  const io::ServeExchange serve = ServeExchanges();
  if (node.sentinel.port != 0 && !OpenSentinel(ListenAt(topology, node.sentinel), options, serve))
    return false;
  redis_ = std::make_unique<io::redis::RedisServer>(
      connection_loops_, std::move(options), serve,
      [this] { return served_view_.Get()->databases; }, RedisAccessOf("redis"));
  redis_->UseCluster([this] { return served_view_.Get()->is_redis_cluster; });
  redis_->UseHomeAdvice([this] { return served_view_.Get()->home_advice; });
  why_loading_.Set(why_loading);
  driver_->AfterTurn([this, &why_loading, published = why_loading]() mutable {
    if (why_loading != published) why_loading_.Set(published = why_loading);
  });
  redis_->UseEndedKeys([this] {
    redis::EndedKeys keys = other_shards_->CountEndedKeys();
    keys.evicted += evicted_keys_.load(std::memory_order_relaxed);
    keys.expired += expired_keys_.load(std::memory_order_relaxed);
    return keys;
  });
  redis_->UseShards([this] { return shards_.Get(); });
  redis_->UseLoading([this] { return WhyLoading(); });
  driver_->OnNotice([this](const Notice& notice) { redis_->OnNotice(notice); });
  if (const auto started = redis_->Start(); !started) return Say("redis address", started.error());
  steering_.StartSentinel(
      {loop_, *redis_, steering_.gate(), *security_.signer, log_, serve, Neighbours().tls,
       [this] { return !WhyLoading().empty(); }, sentinel_.get()},
      sentinel_names_);
  return true;
}

std::string Process::WhyLoading() const {
  const std::shared_ptr<const std::string> own = why_loading_.Get();
  return own->empty() ? other_shards_->WhyLoading() : *own;
}

bool Process::OpenHttp(const topology::Topology& topology, const topology::Address& bind,
                       io::HttpExtras extras) {
  io::HttpOptions options;
  const topology::Address own = ListenAt(topology, bind);
  options.history = &history_;
  options.host = own.host;
  options.port = own.port;
  options.exposure = security_.exposure;
  extras.limits = [this] { return served_view_.Get()->limits; };
  options.bodies_bytes_max = std::max(queue_bytes_, kBodiesBytesLeast);
  options.file_bytes_max = topology::kTopologyBytesMax;
  options.connections_max = ConnectionsMax("HTTP");
  if (role_ == Role::kGateway) {
    sampler_.SampleLagOf([this](Bytes request, std::function<void(Bytes)> answered) {
      driver_->Submit(std::move(request), std::move(answered));
    });
  }
  extras.cors = [this] { return served_view_.Get()->cors; };
  extras.is_in_topology = [this, in_file = bind.host](std::string_view host) {
    const auto is_named = [&](const io::Neighbour& process) {
      return boost::beast::iequals(process.http.host, host);
    };
    const auto view = served_view_.Get();
    return boost::beast::iequals(in_file, host) ||
           std::ranges::any_of(view->map.processes, is_named);
  };
  AddFacts(extras);
  extras.neighbours = Neighbours();
  if (outside_watch_) extras.why_cut_off = [this] { return outside_watch_->WhyCutOff(); };
  if (redis_) extras.slow_commands = [this] { return redis_->SlowCommands(); };
  extras.security = AccessOf("http");
  extras.token_hold = token_hold();
  if (role_ == Role::kNode) {
    options.gate = &steering_.gate();
    extras.steering = std::bind_front(&ClientSteering::Answer, &steering_);
  }
  http_ = std::make_unique<io::HttpServer>(connection_loops_, options, ServeExchanges(),
                                           std::move(extras));
  if (const auto started = http_->Start(); !started) return Say("http address", started.error());
  return true;
}

void Process::OnSignal(int signal) {
  log_.Write(Severity::kInfo, std::string(signal == SIGTERM ? "SIGTERM" : "SIGINT") +
                                  ": finishing what is in flight");
  if (!std::exchange(is_stopping_, true)) Stop();
}

void Process::Stop() {
  // An answer that the machine has given may still be on its way to the client.
  const auto stopped = [this] {
    if (--open_servers_ == 0 && other_shards_ != nullptr) other_shards_->OnServersClosed();
    driver_->CheckDrainedSoon();
  };
  open_servers_ = redis_ ? 2 : 1;
  if (sentinel_) ++open_servers_;
  const Instant deadline = io::Now().monotonic + kDrainFor;
  if (other_shards_ != nullptr) other_shards_->Drain(deadline);
  steering_.Stop();
  http_->Stop(stopped);
  if (redis_) redis_->Stop(stopped);
  if (sentinel_) sentinel_->Stop(stopped);
  driver_->Drain(
      deadline,
      [this](bool clean) {
        log_.Write(clean ? Severity::kInfo : Severity::kWarning,
                   clean ? "stopped" : "stopped with requests unanswered");
      },
      [this] {
        return open_servers_ == 0 && (other_shards_ == nullptr || other_shards_->HaveEnded());
      });
}

void BecomeServer() {
  io::IgnoreHangups();
  io::IgnoreBrokenPipes();
  // Ask the kernel not to interrupt a turn for every thread that wakes: on busy cores turns then
  // take more events each (docs/adr/0002-commit-pacing.md). Threads that start later inherit it.
  const sched_param none{};
  sched_setscheduler(0, SCHED_BATCH, &none);
}

std::size_t AllowManyFiles(std::size_t connections_max) {
  const rlim_t wanted = std::max<rlim_t>(kFilesWanted, connections_max * kPartForClients);
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  const rlim_t before = limit.rlim_cur;
  limit.rlim_cur = std::max(before, std::min(limit.rlim_max, wanted));
  return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : before;
}

int Process::Run() {
  signals_.async_wait([this](const boost::system::error_code& error, int signal) {
    if (!error) OnSignal(signal);
  });
  // Connections read what the machine publishes after each turn, so they wait for its first one.
  driver_->Start();
  boost::asio::post(loop_, [this] { connection_loops_.Start(); });
  driver_->Run();
  connection_loops_.Stop();
  return status_;
}

}  // namespace meridian::apps
