// The client library: values, counters, sets and maps in one region, straight to the nodes over
// ZeroMQ.
//
//     EventLoop loop;
//     auto client = Client::Open(loop.context(), topology, {.region = us_east});
//     (*client)->Put("default", "cart", "milk", {}, [&](ClientAnswer answer, CallFigures) { ... });
//     (*client)->Increment("default", "visits", 5, {}, ...);
//     loop.Run();
//
// Put, Get and Delete are about the key's value, or about what `Options::element` names: a member
// of its set, a field of its map. Whatever else api/command.h has for keys is asked with Do.
//
// The topology it is given only says where the nodes are. It asks them what is in force, at once,
// every two seconds and when a node refuses, so that a request goes to a node that holds the key;
// and it tries other nodes when one does not answer (client/calls.h has the rules; docs/client.md
// what they mean to users). Callbacks run on the loop, each exactly once, never inside the call
// that was given them; they may make more calls, but not end the client. blocking_client.h is the
// same for code that waits.
//
// A call about a namespace that its region does not hold goes to a region that does. For a
// conditional write or a transaction that is always the first of them, even while it is down.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/calls.h"
#include "io/loop/event_loop.h"
#include "io/security/credentials.h"
#include "io/zmq/client_link.h"

namespace meridian::client {

struct Options {
  api::Level level = api::Level::kLocalQuorum;
  std::uint8_t replicas = 0;  // R or W as a number; 0: as `level` says
  Duration timeout = std::chrono::seconds(5);
  Bytes context{};     // of an earlier answer about this key; empty: none
  bool sloppy = true;  // other nodes may stand in for primaries that are down
  Bytes element{};     // api::MemberElement("milk"), api::FieldElement("name"); empty: the value
  std::chrono::milliseconds expires_in{};  // of a put: it is gone after that; 0: never
  // Of the last answer to the same user, from any region; api::kNewSession begins one; empty: none.
  Bytes session{};
};

struct ClientSettings {
  RegionId region;
  std::size_t max_in_flight = 4096;  // beyond it calls end at once with kOverloaded
  std::uint64_t seed = 1;            // of the jitter
  // Of an encrypted system: a file that `meridian credentials token` made, which is read again when
  // it changes. Empty: all is in clear.
  std::string credentials = {};
  // False: a call about a namespace that `region` does not hold ends with kBadRequest, and the
  // answer's values name the regions that do.
  bool follow_placements = true;
  // Redis clients can use the empty key. Elsewhere it is mostly a mistake, and gets kBadRequest.
  bool allow_empty_key = false;
};

class Client {
 public:
  // kInvalidArgument when the topology does not have the region, or the credentials are not for it;
  // kIo when sockets or random bytes cannot be had.
  static Result<std::unique_ptr<Client>> Open(io::asio::io_context& loop,
                                              const topology::Topology& topology,
                                              const ClientSettings& settings);
  // Calls in flight end with kUnavailable, before this returns.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  void Put(std::string space, Bytes key, Bytes value, Options options, Callback callback);
  void Get(std::string space, Bytes key, Options options, Callback callback);
  void Delete(std::string space, Bytes key, Options options, Callback callback);
  // Adds to the key's counter, or to that of the field that `options.element` names. It counts
  // once, however often it has to be sent. The answer has the digits of the counter, as far as it
  // could be read afterwards.
  void Increment(std::string space, Bytes key, std::int64_t by, Options options, Callback callback);
  // Any other command about a key, and api::ListKeys. Its own timeouts do not count. An increment
  // that names a contributor is sent as it is.
  void Do(CallCommand command, Duration timeout, Callback callback);

  std::size_t in_flight() const;
  // Of the calls to its own region.
  const ClientFigures& figures() const { return calls_.figures(); }

 private:
  Client(io::asio::io_context& loop, const topology::Topology& topology,
         const ClientSettings& settings, Contributor contributor);
  // The regions that hold the command's namespace; empty if this one does, as far as is known.
  std::vector<std::string> HoldersElsewhere(const CallCommand& command) const;
  // Takes the command and the callback, unless none of the regions can be asked.
  bool SendElsewhere(const std::vector<std::string>& regions, CallCommand& command,
                     Duration timeout, Callback& callback);
  Client* ClientIn(RegionId region);
  void EndTurn();
  void Lose(NodeId node);
  void ReturnUnsent(Instant now);
  void SetAlarm();
  // Whether the ring is another one: asked of one node after the other.
  void AskForLayout(Instant now);
  void OnLayout(ByteView body);
  void RefreshCredentials();

  io::asio::io_context& loop_;
  topology::Topology topology_;  // as it is known
  RegionId region_;
  const ClientSettings settings_;
  std::map<RegionId, std::unique_ptr<Client>> elsewhere_;  // opened when they are needed
  std::map<RegionId, Instant> failed_at_;  // when a call there last found nobody to serve it
  std::uint64_t view_ = 0;                 // 0: nobody has told
  std::size_t asked_ = 0;
  Instant asked_at_;
  Instant ask_at_;
  Calls calls_;
  std::unique_ptr<io::ClientLink> link_;
  io::Alarm alarm_;
  Instant alarm_at_ = kNever;
  bool turn_due_ = false;          // an EndTurn is posted
  std::shared_ptr<Client*> self_;  // for what is posted and may outlive the client
};

}  // namespace meridian::client
