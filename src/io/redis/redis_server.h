// The port of a node for clients of Redis: listens, and has what they ask done by the machine.
//
//     RedisServer server(context, {.port = 7131}, serve, databases, {});
//     Result<Done> started = server.Start();
//     ...
//     server.Stop([&] { context.stop(); });   // SIGTERM: finish what runs, then go
//
// Call it from the machine's thread; connections run on the connection loops, which also call the
// functions that it is given. What a connection may send and keep is bounded, and so is
// their number (RedisOptions). docs/redis.md is the contract with clients.

#pragma once

#include <boost/asio/io_context.hpp>

#include "base/ports.h"
#include "io/redis/redis_session.h"
#include "io/tcp/session_server.h"

namespace meridian::io::redis {

class RedisServer {
 public:
  using Databases = std::function<std::vector<Database>()>;

  // `security`: nothing where everybody may connect in clear.
  RedisServer(ConnectionLoops& loops, RedisOptions options, ServeExchange serve,
              const Databases& databases, std::optional<ServerAccess> security);
  // Serves connections on `context` itself.
  RedisServer(boost::asio::io_context& context, RedisOptions options, ServeExchange serve,
              const Databases& databases, std::optional<ServerAccess> security);
  // Whether clients are told who holds what, as by a cluster of Redis; else they are not.
  void UseCluster(const std::function<bool()>& is_cluster);
  // `why` is empty unless the region is loading.
  void UseLoading(const std::function<std::string()>& why);
  void UseEndedKeys(const std::function<meridian::redis::EndedKeys()>& count);
  void UseShards(const std::function<std::shared_ptr<const api::ClusterMap>()>& map);
  // `advice` says how to get a database with a home.
  void UseHomeAdvice(const std::function<std::string()>& advice);
  // Drops every connection; what the machine answers later goes nowhere.
  ~RedisServer();

  RedisServer(const RedisServer&) = delete;
  RedisServer& operator=(const RedisServer&) = delete;

  // Listens. kInvalidArgument where it may not (io/security/exposure), kIo if the port is taken.
  Result<Done> Start();
  // Stops listening and closes each connection once what it has begun is answered. `drained` is
  // called from the loop when the last one is closed.
  void Stop(std::function<void()> drained = {});

  // What somebody has published, or asks about who listens, here or at another node.
  void OnNotice(const Notice& notice);

  SentinelDesk& sentinel() { return shared_->sentinel; }
  // Call this when the desk has a new view.
  void MoveFollowers();
  // Ends the connections that have come by way of Sentinel since then.
  void SendFollowersAway(Instant since);
  // Publishes it on +switch-master, to the subscribers of this port only.
  void TellOfSwitch(const std::string& message);
  // Ends every connection. New ones are accepted.
  void SendAllAway();

  std::uint16_t port() const { return server_.port(); }
  void AddMetrics(api::MetricSet& set) const;
  // Returns the slow log as JSON. Any thread may call this.
  std::string SlowCommands() const;

 private:
  RedisServer(ConnectionLoops&& loops, RedisOptions options, ServeExchange serve,
              const Databases& databases, std::optional<ServerAccess> security)
      : RedisServer(loops, std::move(options), std::move(serve), databases, std::move(security)) {}

  // Calls it on each session, on that session's loop.
  void ForEachSession(const std::function<void(RedisSession&)>& act);

  boost::asio::io_context& home_;
  const ServeExchange serve_;
  const std::shared_ptr<RedisShared> shared_;
  SessionServer<RedisSession> server_;
};

}  // namespace meridian::io::redis
