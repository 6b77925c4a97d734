// One connection of the HTTP server: reads a request, has it answered, writes the response,
// repeats.
//
//     shaking hands, if it is encrypted
//     reading -> serving -> writing -> reading ...        keep-alive; pipelined requests wait their
//        |                     |                          turn in the kernel and in buffer_
//        +---- bad request ----+-> lingering -> closed
//
// Lingering: our end is shut, and what the client still sends is thrown away for a moment; closing
// at once would reset the connection and could take the response with it. No timer of its own: the
// server sweeps all sessions now and then and each looks at its deadline. Handlers hold the session
// alive; the machine holds only a weak pointer. All on one connection loop.

#pragma once

#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <set>

#include "api/access.h"
#include "api/metrics.h"
#include "api/token_hold.h"
#include "base/command_limits.h"
#include "io/drain/drain_gate.h"
#include "io/history/request_timer.h"
#include "io/http/cors.h"
#include "io/http/errand.h"
#include "io/http/http_answers.h"
#include "io/http/system_survey.h"
#include "io/loop/connection_loops.h"
#include "io/loop/transport.h"
#include "io/security/byte_stream.h"
#include "io/security/exposure.h"
#include "io/security/server_access.h"
#include "io/tcp/sessions.h"

namespace meridian::io {

struct HttpOptions {
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;  // 0: any free one
  std::size_t value_bytes_max = std::size_t{1} << 20;
  std::size_t file_bytes_max = 0;  // of a topology, which may be sent however small values must be
  std::size_t header_bytes_max = 16 * 1024;
  std::size_t connections_max = 10'000;
  std::size_t requests_max = 1024;  // at the machine at once
  // Of all bodies together: requests while they are read, answers while they are written.
  std::size_t bodies_bytes_max = std::size_t{64} << 20;
  std::chrono::milliseconds idle_timeout{60'000};  // for a request, whole, and for writing
  // Between two requests. Load balancers keep a connection for up to 600 s, and answer 502 if it is
  // closed just as they reuse it.
  std::chrono::milliseconds keep_alive_timeout{660'000};
  std::chrono::milliseconds timeout_max{60'000};  // the longest Timeout-Ms
  // How long past the request's own timeout the machine may take to say so.
  std::chrono::milliseconds answer_grace{5'000};
  std::chrono::milliseconds linger{2'000};
  Exposure exposure = {};
  History* history = nullptr;  // It outlives the server.
  DrainGate* gate = nullptr;   // So does this.
};

// What the process knows and the machine does not tell; each may be empty. `status` and
// `metrics` are called on the machine's thread, the others on any connection loop.
struct HttpExtras {
  std::function<std::string()> status;      // a JSON object, added to /status
  std::function<api::MetricSet()> metrics;  // added to /metrics
  std::function<WebOrigins()> cors;         // whose pages may use this server; empty: none
  std::optional<ServerAccess> security;     // nothing: in clear, for everybody
  std::optional<Neighbours> neighbours;     // nothing: it is asked about itself only
  // This is called on the machine's thread, for the pages that steer clients.
  std::function<HttpResponse(Page, std::string_view query, const std::string& caller)> steering;
  std::function<std::string()> why_cut_off{};    // See io/http/outside_watch.h.
  std::function<std::string()> slow_commands{};  // This returns the JSON of /slow.
  std::function<CommandLimits()> limits{};       // If this is set, it replaces `value_bytes_max`.
  std::function<bool(std::string_view host)> is_in_topology{};  // See io/http/foreign_pages.h.
  std::function<api::TokenHold()> token_hold{};
};

class HttpSession;
struct HttpLoop;

// Often enough for the shortest of what a session may wait for.
std::chrono::milliseconds BetweenSweeps(const HttpOptions& options);

// What the sessions of one server share.
struct HttpShared {
  // Bodies up to this size are not counted: there is at most one a connection.
  static constexpr std::size_t kSmallBody = 4096;

  HttpShared(boost::asio::io_context& home_loop, HttpOptions given, HttpExtras given_extras)
      : home(home_loop),
        options(std::move(given)),
        extras(std::move(given_extras)),
        bodies(options.bodies_bytes_max, kSmallBody) {}

  boost::asio::io_context& home;
  const HttpOptions options;
  const HttpExtras extras;
  SharedByteBudget bodies;
  std::weak_ptr<HttpLoop> surveyor;  // This loop asks the other processes, for all sessions.

  std::atomic<std::size_t> connections = 0;
  std::atomic<std::size_t> requests = 0;  // at the machine

  std::atomic<std::int64_t> requests_total = 0;
  std::atomic<std::int64_t> refused_total = 0;  // connections and requests over the limits
  std::atomic<std::int64_t> forbidden_total = 0;
  std::atomic<std::int64_t> unanswered_total = 0;
};

// What the sessions of one connection loop share.
struct HttpLoop {
  HttpLoop(boost::asio::io_context& loop, std::shared_ptr<HttpShared> server, ServeExchange given)
      : context(loop),
        shared(std::move(server)),
        serve(std::move(given)),
        sessions(loop, BetweenSweeps(shared->options), shared->connections) {}

  boost::asio::io_context& context;
  const std::shared_ptr<HttpShared> shared;
  const ServeExchange serve;
  std::shared_ptr<SystemSurvey> survey;  // once somebody has asked
  Sessions<HttpSession> sessions;
};

class HttpSession : public std::enable_shared_from_this<HttpSession> {
 public:
  using Clock = std::chrono::steady_clock;
  using Loop = HttpLoop;
  using Shared = HttpShared;

  HttpSession(boost::asio::ip::tcp::socket socket, std::shared_ptr<HttpLoop> loop);

  void Start();
  // Whether it has never shown a good access token where one is needed.
  bool IsStranger() const { return is_stranger_; }
  Clock::time_point since() const { return since_; }
  // Instead of Start: says why the connection is not served, and closes it.
  void RefuseAsOneTooMany();
  void Sweep();
  // Closes if nothing is under way, else after the answer; a request that is still arriving has
  // little time left.
  void Drain();
  void Close();

 private:
  enum class State { kReading, kServing, kWriting, kLingering, kClosed };
  using Parser = boost::beast::http::request_parser<boost::beast::http::string_body>;
  using Code = boost::beast::error_code;

  void Enter(State state, std::chrono::milliseconds limit);
  void OnHandshake(const std::string& why);
  // Tells somebody without a good access token so, unless the page is for everybody.
  bool RefuseStranger(const HttpRequest& request);
  // The same for the token of the present request, which may be revoked while that takes its time.
  bool RefuseBadToken();
  bool RefuseWebPage(const HttpRequest& request);
  bool RefuseUngranted(const Route& route);
  std::string Remote();
  void ReadHeader();
  // Skips empty lines before a request (RFC 9112, 2.2), and then reads its header.
  void AwaitRequestLine();
  void OnHeader(Code error);
  // A page for everybody needs no body: strangers could take all the room there is for bodies.
  bool RefuseStrangeBody();
  // False, and the client is told, when its body may not be read now.
  bool ReserveBody();
  void ReadBody();
  void OnRequest(Code error);
  void OnReadError(Code error);
  // `bytes` is the size of the request.
  void Ask(Route route, std::size_t bytes);
  void OnAnswer(std::uint64_t number, Result<api::ClientAnswer> answer);
  // What only other processes can answer.
  void AskNeighbours(Errand errand);
  void AskSystem();
  void AskSteering();
  // Returns true if it is a write to a region whose clients were sent away.
  bool RefuseDrained(const api::Command& command);
  void RespondTo(std::uint64_t number, HttpResponse response);
  bool BeginServing(std::chrono::milliseconds limit);
  // What the process adds to /status or /metrics.
  struct ProcessFacts {
    std::string status;
    api::MetricSet metrics;
  };
  void FetchProcessFacts(std::uint64_t number, api::ClientAnswer answer);
  void RespondWith(api::ClientAnswer answer, const ProcessFacts& facts);
  HttpResponse ResponseOf(api::ClientAnswer answer, const ProcessFacts& facts) const;
  HttpResponse MetricsResponse(const api::ClientAnswer& answer, const ProcessFacts& facts) const;
  void Respond(HttpResponse response);
  void Linger();
  WebOrigins Cors() const { return shared_->extras.cors ? shared_->extras.cors() : WebOrigins(); }

  ByteStream stream_;
  const std::shared_ptr<HttpLoop> loop_;
  HttpShared* const shared_;
  boost::beast::flat_buffer buffer_;
  std::optional<Parser> parser_;
  std::optional<HttpResponse> response_;  // while it is written
  SharedByteBudget::Share body_share_;    // of the body that is read or written
  std::size_t body_max_ = 0;              // of the request that is read
  State state_ = State::kReading;
  bool is_stranger_;
  const Clock::time_point since_ = Clock::now();
  Clock::time_point deadline_;
  std::uint64_t number_ = 0;  // of the request at the machine; an answer to another one is late
  Shape shape_;
  RequestTimer timer_;
  unsigned version_ = 11;
  bool keep_alive_ = false;
  bool head_ = false;
  bool hides_reasons_ = false;    // A foreign page may read the answer to this health check.
  std::optional<Errand> errand_;  // the request is for another process
  std::string authorization_;     // of a request for the whole system, as it is
  std::string page_;  // the origin of the web page that sent the request; empty: none did
  std::optional<api::Grant> grant_;  // of the request that is read; nothing: it has shown none
  std::string token_;
  api::TokenHold token_hold_ = api::TokenHold::kNone;  // It was read before the token was checked.
  // The header of a chunked request, before the parser adds the trailer to it.
  std::optional<HttpRequest::header_type> header_;
};

}  // namespace meridian::io
