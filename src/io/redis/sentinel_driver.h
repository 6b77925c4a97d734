// Runs a node's SentinelWatch: it asks the machine, the homes and the other nodes how they are, and
// has the Redis server act on what is decided.
//
//     GET /ready/redis?sent=10.0.0.7,10.0.0.9&proof=8c1f...
//     {"unable":false,"uninvited":false,"isolated":false,"lacks_home":false,"followers":true}
//
// `sent` has the hosts to which the asker has named that node. The page needs no token, so they
// count only with a signature. Release 0.3 lacks the page, and is therefore never named. All of
// this runs on the machine's thread.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>

#include "base/ports.h"
#include "io/drain/drain_gate.h"
#include "io/http/http_routes.h"
#include "io/redis/redis_server.h"
#include "io/security/tls.h"
#include "redis/sentinel/sentinel_watch.h"

namespace meridian::io::redis {

struct SentinelMap {
  std::string system;
  std::vector<meridian::redis::SentinelNode> nodes;
  std::map<std::string, Endpoint> http;  // These are keyed by the names of the nodes.
  std::vector<std::string> homes;        // This has one namespace of each home with standbys.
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
  void AskPeer(const std::string& node);
  void Decide();

  const Host host_;
  SentinelDesk& desk_;
  asio::steady_timer timer_;
  SentinelMap map_;
  meridian::redis::SentinelWatch watch_;
  bool is_stopped_ = false;
};

}  // namespace meridian::io::redis
