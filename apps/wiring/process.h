// What meridiand and meridian-gateway have in common: the topology, the sockets of the region,
// HTTP, keys that are replaced while it runs, and the end by signal.
//
//     exit status: 0 drained, 1 failed while running, 2 cannot start as asked

#pragma once

#include <CLI/CLI.hpp>
#include <atomic>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <csignal>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <zmq.hpp>

#include "base/ports.h"
#include "base/protocol.h"
#include "io/history/history_sampler.h"
#include "io/http/http_server.h"
#include "io/http/outside_watch.h"
#include "io/loop/clocks.h"
#include "io/loop/connection_loops.h"
#include "io/loop/driver.h"
#include "io/loop/published.h"
#include "io/process/console_log.h"
#include "io/redis/redis_server.h"
#include "io/security/refusal_log.h"
#include "io/security/ring_keys.h"
#include "io/tcp/moved_peers.h"
#include "io/zmq/client_port.h"
#include "io/zmq/zap_handler.h"
#include "io/zmq/zmq_ring.h"
#include "local/upgrade/format_gossip.h"
#include "topology/ring.h"
#include "wiring/client_steering.h"
#include "wiring/other_shards.h"
#include "wiring/security.h"

namespace meridian::apps {

// Reads and checks the file; says on stderr what is wrong.
std::optional<topology::Topology> ReadTopology(const std::string& file);

// Before any thread starts: neither a closed terminal nor the end of who reads the log ends this
// process from now on, and its scheduling trades wake-up latency on busy cores for longer turns.
void BecomeServer();

// Connections and the database's files share one limit of the system, often 1024 until a process
// asks for what it may have. A node without a file to write to must stop. How many it has now.
std::size_t AllowManyFiles(std::size_t connections_max);

std::string ZmqEndpoint(const topology::Address& address);

// The exit status of a server that has served nothing.
inline constexpr int kCannotStart = 2;

struct ConnectionOptions {
  unsigned threads = 0;                // With none, the deciding thread serves the connections too.
  std::size_t connections_max = 1024;  // HTTP may have so many, and Redis as many.
  std::size_t queue_bytes = std::size_t{64} << 20;  // See io::MemoryPlan.
  std::uint64_t memory_bytes = UINT64_MAX;          // A gateway has no budget.
  std::vector<std::string> sentinel_names{"mymaster"};
  unsigned shards = 1;  // So many share the queues.
};

void BoundQueues(std::size_t queue_bytes, unsigned shards, io::Driver::Options& options);

// The parts of a running process around its machine, in the order they must go.
class Process {
 public:
  // `security` outlives it.
  Process(std::string name, Machine& machine, io::Driver::Options options, Security& security,
          ConnectionOptions connections = {});
  ~Process();

  // Call this before the ring opens. The process announces that protocol, and ends if it has met a
  // system of a retired format. `formats` must outlive this object.
  void FollowFormat(const local::FormatGossip& formats);
  // Call this before the ring opens too. `shards` must outlive this object.
  void UseShards(OtherShards& shards);
  // Each says on stderr why when it fails.
  bool OpenRing(const topology::Topology& file, const topology::Ring& ring,
                const topology::Address& bind);
  // After OpenRing, which says what is in force.
  bool OpenHttp(const topology::Topology& topology, const topology::Address& bind,
                io::HttpExtras extras);

  // For clients of Redis. After UseShards and OpenRing, and before OpenHttp, which shows its
  // figures. The machine keeps `why_loading` up to date, and it outlives this object.
  bool OpenRedis(const topology::Topology& topology, const topology::Node& node,
                 const std::string& why_loading);

  // INFO shows these.
  void SetEndedKeys(redis::EndedKeys keys) {
    evicted_keys_.store(keys.evicted, std::memory_order_relaxed);
    expired_keys_.store(keys.expired, std::memory_order_relaxed);
  }
  // Cluster clients of a sharded database are redirected by this map.
  void SetShards(api::ClusterMap map) {
    if (map != *shards_.Get()) shards_.Set(std::move(map));
  }

  boost::asio::io_context& loop() { return loop_; }
  zmq::context_t& zmq() { return zmq_; }
  io::History& history() { return history_; }
  io::Driver& driver() { return *driver_; }
  io::ConsoleLog& log() { return log_; }
  io::DrainGate& drain_gate() { return steering_.gate(); }
  // Of the client ports of this region; nothing: all is in clear.
  std::optional<io::CurveKeys> client_keys() const;
  // Called when those may have changed.
  void OnClientKeys(std::function<Result<Done>()> rebind) { rebind_clients_ = std::move(rebind); }
  // Returns the local address that a port of this process binds.
  topology::Address ListenAt(const topology::Topology& topology,
                             const topology::Address& port) const;
  // These apply to each ZeroMQ port.
  io::UnauthenticatedLimits unauthenticated_limits() const;
  // Logs who was refused at which listener (io/security/refusal_log.h).
  void TellRefusal(const std::string& door, const std::string& who, const std::string& why) {
    refusals_.Tell(door, who, why);
  }
  // For whoever shows a token.
  io::CheckToken token_check() const;
  std::function<api::TokenHold()> token_hold() const;

  // These two are for the rings of other shards, once this one's is open.
  const io::ZmqRing::Options& ring_options() const { return ring_options_; }
  const RingPeerList& ring_peers() const { return peer_list_; }
  // Ends the process at once, with status 1.
  void Fail(const Error& error);

  // Until SIGTERM or SIGINT and the drain after it, or a failure. The exit status.
  int Run();

 private:
  // What the connection loops know of the view in force.
  struct ServedView {
    std::vector<redis::Database> databases;
    bool is_redis_cluster = false;
    decltype(topology::Topology::cors) cors;
    io::SystemMap map;
    std::string home_advice;
    std::vector<api::Witness> witnesses;
    CommandLimits limits;
  };

  void WarnOfSmallBudget(const topology::Limits& limits);
  bool OpenSentinel(const topology::Address& own, io::redis::RedisOptions options,
                    const io::ServeExchange& serve);
  std::optional<io::ServerAccess> RedisAccessOf(const std::string& door);
  void PublishView(const topology::Ring& ring);
  void OnSignal(int signal);
  void Stop();
  void FollowView(const topology::Ring& ring);
  void ListPeers(const topology::Ring& ring);
  io::ServeExchange ServeExchanges();
  std::string WhyLoading() const;
  void AddLoads(api::MetricSet& set) const;
  bool UseRingKeys(const topology::Ring& ring);
  std::optional<std::string> Identify(const io::ZapRequest& request);
  void WatchKeys();
  void RefreshKeys();
  Result<Done> UseNewCredentials();
  void NoteKeysInUse();
  void WarnOfEnd();
  io::Neighbours Neighbours();
  void WatchFromOutside();
  void AddFacts(io::HttpExtras& extras);
  // How many connections of clients one of its servers may have.
  std::size_t ConnectionsMax(const std::string& over);
  // Of clients that use TLS and show tokens at this door; nothing: all is in clear.
  std::optional<io::ServerAccess> AccessOf(const std::string& door);

  const std::string name_;
  Security& security_;
  io::ConsoleLog log_;
  io::RefusalLog refusals_{log_};
  io::History history_{io::Now()};
  boost::asio::io_context loop_{1};
  io::HistorySampler sampler_{loop_, history_};
  const std::size_t connections_max_;
  const std::size_t queue_bytes_;
  const std::uint64_t memory_bytes_;
  std::size_t judged_value_bytes_ = 0;
  const std::vector<std::string> sentinel_names_;
  ClientSteering steering_{log_};
  io::Published<ServedView> served_view_;
  io::Published<std::string> why_loading_;
  io::Published<api::ClusterMap> shards_;
  std::atomic<std::uint64_t> evicted_keys_ = 0;
  std::atomic<std::uint64_t> expired_keys_ = 0;
  io::ConnectionLoops connection_loops_;
  zmq::context_t zmq_;
  boost::asio::signal_set signals_;
  Protocol speaks_ = kNewestProtocol;
  int status_ = 0;
  bool is_stopping_ = false;
  int open_servers_ = 0;  // that have answers on their way, once the process ends
  boost::asio::steady_timer key_timer_;
  std::function<Result<Done>()> rebind_clients_ = [] { return Done{}; };
  bool must_rebind_ = false;
  bool has_rebound_ = false;  // The previous look at the file changed the keys of the ports.
  std::string key_trouble_;   // that was told
  std::string certificate_;   // the fingerprint of the one whose keys all listeners use
  std::optional<Instant> warned_at_;
  std::shared_ptr<io::RingKeys> ring_keys_;  // null: all is in clear
  std::unique_ptr<io::ZapHandler> doorkeeper_;
  std::unique_ptr<io::Driver> driver_;
  OtherShards* other_shards_ = nullptr;  // A gateway has none.
  io::ZmqRing::Options ring_options_;
  RingPeerList peer_list_;
  std::unique_ptr<io::ZmqRing> ring_;
  std::unique_ptr<io::MovedPeers> ring_peers_;
  Role role_ = Role::kNode;
  std::uint64_t view_ = 0;                           // whose peers ring_ has
  std::shared_ptr<io::OutsideWatch> outside_watch_;  // A gateway has none.
  std::unique_ptr<io::HttpServer> http_;
  std::unique_ptr<io::redis::RedisServer> redis_;     // null: the topology names no port for it
  std::unique_ptr<io::redis::RedisServer> sentinel_;  // likewise
};

}  // namespace meridian::apps
