// Runs a node's SentinelWatch and MasterDirectory: it asks the machine, the homes and the other
// nodes how they are, and has the servers of the two ports act on what is decided.
//
//     GET /ready/redis?sent=10.0.0.7,10.0.0.9&proof=8c1f...
//     {"unable":false,"uninvited":false,"isolated":false,"home_is_silent":false,"settling":false,
//      "returned_ms":1798848000000}
//
// `sent` has the hosts to which the asker has named that node. The page needs no token, so they
// count only with a signature. All of this runs on the machine's thread.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>

#include "base/ports.h"
#include "io/drain/drain_gate.h"
#include "io/http/http_routes.h"
#include "io/redis/redis_server.h"
#include "io/security/tls.h"
#include "redis/sentinel/master_directory.h"
#include "redis/sentinel/sentinel_watch.h"

namespace meridian::io::redis {

struct SentinelMap {
  std::string system;
  std::vector<meridian::redis::SentinelNode> nodes;
  std::map<std::string, Endpoint> http;  // These are keyed by the names of the nodes.
  std::vector<std::string> homes;        // This has one namespace of each home with standbys.
  std::vector<meridian::redis::DirectoryRegion> regions;
  std::string self;
};

class SentinelDriver : public std::enable_shared_from_this<SentinelDriver> {
 public:
  // All of it must outlive the driver's last turn.
  struct Host {
    asio::io_context& loop;
    RedisServer& server;
    const DrainGate& gate;
    const Signer& signer;
    Log& log;
    ServeExchange serve;
    std::function<TlsContext()> tls;
    std::function<bool()> is_loading;
    RedisServer* sentinel_server = nullptr;  // This is null without a sentinel port.
  };

  SentinelDriver(Host host, std::vector<std::string> master_names);

  // The first call starts it.
  void Follow(SentinelMap map);
  // Acts at once on a change of the gate.
  void Refresh() { Schedule({}); }
  void Stop();
  HttpResponse AnswerPeer(std::string_view query);

 private:
  using Handicap = meridian::redis::Handicap;

  void Schedule(Duration after);
  void Ask(api::Command command, std::function<void(const api::ClientAnswer&)> then);
  void AskMachine();
  void Act(Handicap own);
  void AskPeers(Instant now);
  void AskPeer(const std::string& node);
  void Decide();
  meridian::redis::SentinelView ViewAt(Instant now);
  void Announce(const meridian::redis::MasterDirectory::Changes& changes,
                const meridian::redis::SentinelView& view);

  const Host host_;
  SentinelDesk& desk_;
  asio::steady_timer timer_;
  const std::vector<std::string> master_names_;
  SentinelMap map_;
  meridian::redis::SentinelWatch watch_;
  meridian::redis::MasterDirectory directory_;
  // A switch may name a node that the topology no longer has.
  std::map<std::string, meridian::redis::SentinelNode> known_nodes_;
  bool is_stopped_ = false;
};

}  // namespace meridian::io::redis
