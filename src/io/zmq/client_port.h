// Where the client library comes in: a ROUTER on the node's client address.
//
//     client  ── frame: (id, request) (id, request) ──▶  port ── Serve each ──▶ driver
//     client  ◀── frame: (id, answer) ...  one a turn ──  port ◀── answered ──
//
// Answers carry the ids of their requests, in whatever order they are ready. At most
// `requests_max` requests are in flight; the next one is told kOverloaded at once. Answers to a
// client that is gone, or that does not read, are dropped and counted: 256 frames and
// `client_unsent_max` bytes wait for each, `unsent_max` for all.
//
// Requests for another system are refused with both names: they came to a wrong address.
//
// Where the port has keys it is encrypted, and each frame has to bring an access token that grants
// what its requests ask for. Any key of CURVE may connect: the token says who it is.
//
// The port outlives the driver's last turn: `answered` refers to it.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "api/access.h"
#include "api/answer.h"
#include "api/token_hold.h"
#include "io/history/request_timer.h"
#include "io/loop/transport.h"
#include "io/zmq/connection_guard.h"
#include "io/zmq/frame.h"
#include "io/zmq/zmq_socket.h"

namespace meridian::io {

class DrainGate;

// Of client ports, for the ZapHandler.
inline constexpr const char* kClientDomain = "clients";

// What a token grants, or why it is not good.
using CheckToken = std::function<Result<api::Grant>(std::string_view token)>;

class ClientPort {
 public:
  struct Options {
    std::string system;
    Epoch epoch{1};
    std::string bind;  // "tcp://127.0.0.1:7121"
    std::size_t requests_max = 4096;
    std::size_t client_unsent_max = std::size_t{16} << 20;
    std::size_t unsent_max = std::size_t{128} << 20;
    std::optional<CurveKeys> keys = {};  // nothing: in clear, and nobody needs a token
    CheckToken check = {};
    std::function<void(const std::string& who, const std::string& why)> refused =
        [](const std::string&, const std::string&) {};
    Exposure exposure = {};
    UnauthenticatedLimits unauthenticated = {};  // They apply until a valid token is shown.
    History* history = nullptr;                  // It outlives the port.
    DrainGate* gate = nullptr;                   // So does this.
    std::function<api::TokenHold()> token_hold{};
  };
  struct Counters {
    std::uint64_t requests = 0;
    std::uint64_t overloaded = 0;
    std::uint64_t answers_dropped = 0;
    std::uint64_t frames_corrupt = 0;
    std::uint64_t forbidden = 0;
  };

  // kInvalidArgument or kIo when the address cannot be bound.
  static Result<std::unique_ptr<ClientPort>> Open(asio::io_context& loop, zmq::context_t& context,
                                                  Options options, Serve serve);

  // Sends what was answered since the last one; for the end of each turn (Driver::AfterTurn).
  void Flush();

  // New connections meet these keys. Open ones are kept, because each frame has a token.
  Result<Done> Rebind(const CurveKeys& keys) { return router_->Rebind(keys); }

  std::size_t in_flight() const { return in_flight_; }
  const Counters& counters() const { return counters_; }

 private:
  struct Client {
    Bytes address;  // the router's name of the connection
    std::vector<ClientItem> answers;
    std::size_t in_flight = 0;
    bool listed = false;  // in dirty_
    UnsentBytes unsent = NoUnsentBytes();
  };
  // A request that is being served. Slots are reused; the client does not move.
  struct Slot {
    Client* client = nullptr;
    std::uint64_t id = 0;
    RequestTimer timer;
    std::string poll_token{};  // A long poll keeps its token, which may be revoked while it waits.
  };

  ClientPort(asio::io_context& loop, Options options, Serve serve);
  void Drain();
  void DrainSoon();
  void TakeFrame(Bytes address, zmq::message_t& part);
  Client& ClientOf(Bytes address);
  void TakeGranted(Client& client, ClientFrame frame, zmq::message_t& part);
  void RefuseAll(Client& client, const ClientFrame& frame, api::Status status,
                 const std::string& why);
  // Returns true if it is a write to a region whose clients were sent away.
  bool RefuseDrained(Client& client, const ClientItem& item, const std::string& user,
                     zmq::message_t& part);
  void Start(Client& client, ClientItem item, std::string poll_token = {});
  void Refuse(Client& client, std::uint64_t id, api::Status status, std::string why);
  void Answer(std::uint32_t slot, Bytes body);
  void Queue(Client& client, ClientItem answer);
  void FlushClient(Client& client);

  asio::io_context& loop_;
  const Options options_;
  const Serve serve_;
  std::unique_ptr<ZmqSocket> router_;
  std::unique_ptr<ConnectionGuard> guard_;  // A plaintext port has none.
  std::unordered_map<Bytes, Client> clients_;
  std::vector<Client*> dirty_;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_slots_;
  std::size_t in_flight_ = 0;
  std::size_t queued_bytes_ = 0;  // of answers since the last Flush
  bool drain_posted_ = false;
  Counters counters_;
  std::shared_ptr<ClientPort*> self_;  // for what is posted and may outlive the port
};

}  // namespace meridian::io
