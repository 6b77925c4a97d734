// The port of a node for clients of Redis: listens, and has what they ask done by the machine.
//
//     RedisServer server(context, {.port = 7131}, serve, databases, {});
//     Result<Done> started = server.Start();
//     ...
//     server.Stop([&] { context.stop(); });   // SIGTERM: finish what runs, then go
//
// One thread: the machine's io_context. What a connection may send and keep is bounded, and so is
// their number (RedisOptions). docs/redis.md is the contract with clients.

#pragma once

#include <boost/asio/io_context.hpp>

#include "base/ports.h"
#include "io/redis/redis_session.h"
#include "io/tcp/accept_loop.h"

namespace meridian::io::redis {

class RedisServer {
 public:
  using Databases = std::function<std::vector<Database>()>;

  // `security`: nothing where everybody may connect in clear.
  RedisServer(boost::asio::io_context& context, RedisOptions options, Serve serve,
              Databases databases, std::optional<ServerAccess> security);
  // Whether clients are told who holds what, as by a cluster of Redis; else they are not.
  void UseCluster(std::function<bool()> is_cluster) {
    shared_->around.is_cluster = std::move(is_cluster);
  }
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

  std::uint16_t port() const { return shared_->around.port; }
  void AddMetrics(api::MetricSet& set) const;

 private:
  void Admit(boost::asio::ip::tcp::socket socket);
  void DropStranger();

  boost::asio::io_context& context_;
  std::shared_ptr<RedisShared> shared_;
  std::shared_ptr<AcceptLoop> listener_;
};

}  // namespace meridian::io::redis
