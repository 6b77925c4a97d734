#include "io/http/http_session.h"

#include <algorithm>
#include <boost/asio/write.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>

#include "api/admin_event.h"
#include "base/host_port.h"
#include "io/history/history.h"
#include "io/http/bearer.h"
#include "io/http/foreign_pages.h"
#include "io/http/unsupported_headers.h"
#include "io/loop/clocks.h"
#include "io/tcp/tcp.h"

namespace meridian::io {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

// To a client that speaks no TLS where it is spoken.
constexpr std::string_view kNotInClear =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
    R"({"error":"bad_request","message":"this is encrypted: ask over https, with a token"})"
    "\n";
constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
constexpr std::size_t kReadAhead = 4096;
constexpr std::chrono::milliseconds kHandshakeTimeout{5'000};

CommandLimits LimitsOfServer(const HttpShared& shared) {
  return shared.extras.limits ? shared.extras.limits()
                              : CommandLimits{.value_bytes = shared.options.value_bytes_max};
}

// A target may name a key and a field, with three characters for each byte. They may have been
// stored under the largest limit.
std::size_t HeaderMax(const HttpShared& shared) {
  return shared.options.header_bytes_max + 6 * (kLargestKeyBytes - CommandLimits().key_bytes);
}

// JSON with base64 takes 4/3 of the value, and some names.
std::size_t ValueBodyMax(const HttpShared& shared) {
  const CommandLimits limits = LimitsOfServer(shared);
  return std::min(limits.value_bytes, limits.word_bytes()) / 10 * 14 + 4096;
}

std::size_t BodyMax(const HttpShared& shared, std::string_view target) {
  const std::size_t value = ValueBodyMax(shared);
  target = TargetThere(target);
  return target.starts_with("/topology") ? std::max(value, shared.options.file_bytes_max) : value;
}

std::string BodyTooLarge(const CommandLimits& limits, std::string why) {
  if (limits.value_bytes > limits.word_bytes()) return limits.Exceeded(std::move(why));
  return OverLimit(std::move(why), "see limits.value_bytes in the topology");
}

HttpResponse TooLarge(std::string message) {
  return ErrorResponse(http::status::payload_too_large, "too_large", message);
}

}  // namespace

std::chrono::milliseconds BetweenSweeps(const HttpOptions& options) {
  const auto shortest = std::min({options.idle_timeout, options.linger, options.answer_grace});
  return std::clamp(shortest / 2, std::chrono::milliseconds(10), std::chrono::milliseconds(1'000));
}

HttpSession::HttpSession(asio::ip::tcp::socket socket, std::shared_ptr<HttpLoop> loop)
    : stream_(std::move(socket),
              loop->shared->extras.security ? loop->shared->extras.security->tls() : TlsContext()),
      loop_(std::move(loop)),
      shared_(loop_->shared.get()),
      buffer_(shared_->options.header_bytes_max + kReadAhead),
      is_stranger_(stream_.is_encrypted()) {}

void HttpSession::Start() {
  Code ignored;
  stream_.socket().set_option(tcp::no_delay(true), ignored);
  Enter(State::kReading, std::min(kHandshakeTimeout, shared_->options.idle_timeout));
  stream_.Handshake(ByteStream::Side::kAccepted,
                    [self = shared_from_this()](const std::string& why) {
                      if (self->state_ == State::kReading) self->OnHandshake(why);
                    });
}

void HttpSession::OnHandshake(const std::string& why) {
  if (why.empty()) return ReadHeader();
  shared_->extras.security->refused(Remote(), why);
  // Past TLS, for it may be that the client does not speak it.
  asio::async_write(stream_.socket(), asio::buffer(kNotInClear),
                    [self = shared_from_this()](const Code&, std::size_t) { self->Close(); });
}

std::string HttpSession::Remote() {
  Code gone;
  const auto remote = stream_.socket().remote_endpoint(gone);
  return gone ? "somebody who is gone"
              : JoinHostPort(UnmappedHost(remote.address().to_string()), remote.port());
}

bool HttpSession::RefuseStranger(const HttpRequest& request) {
  grant_.reset();
  const auto& security = shared_->extras.security;
  if (!security || IsForEverybody(request)) return false;
  token_ = TokenIn(request);
  return RefuseBadToken();
}

bool HttpSession::RefuseBadToken() {
  const auto& security = shared_->extras.security;
  if (shared_->extras.token_hold) token_hold_ = shared_->extras.token_hold();
  const Result<api::Grant> grant = security->check(token_);
  if (grant) {
    grant_ = *grant;
    is_stranger_ = false;
    return false;
  }
  ++shared_->forbidden_total;
  security->refused(Remote(), grant.error().message);
  keep_alive_ = false;
  Respond(UnauthorizedResponse(grant.error().message));
  return true;
}

// With credentials, a page can do nothing without a token.
bool HttpSession::RefuseWebPage(const HttpRequest& request) {
  const HttpExtras& extras = shared_->extras;
  if (extras.security) return false;
  const auto is_in_topology = [&extras](std::string_view host) {
    return extras.is_in_topology && extras.is_in_topology(host);
  };
  const KnownNames names{is_in_topology, [this] { return Cors(); }};
  auto refusal = RefuseForeignPage(request, names);
  hides_reasons_ = !refusal && MayBeRebound(request, names);
  if (refusal) Respond(std::move(*refusal));
  return refusal.has_value();
}

// Whether the request may go on to the machine.
bool HttpSession::RefuseUngranted(const Route& route) {
  if (!shared_->extras.security || IsForEverybody(route.shape.page)) return false;
  const std::string why =
      grant_ ? api::ObjectionTo(*grant_, route.command) : std::string("no access token was sent");
  if (why.empty()) {
    if (!api::IsHeld(route.command, token_hold_)) return false;
    Respond(RefusalResponse(api::HeldTokenRefusal()));
    return true;
  }
  ++shared_->forbidden_total;
  const auto action = api::ActionOf(route.command);
  shared_->extras.security->refused(Remote(), action ? "admin: " + action->name + ": " + why : why);
  Respond(ForbiddenResponse(why));
  return true;
}

bool HttpSession::RefuseStrangeBody() {
  const bool has_body = parser_->chunked() || parser_->content_length().value_or(0) > 0;
  if (!shared_->extras.security || grant_ || !has_body) return false;
  ++shared_->forbidden_total;
  Respond(UnauthorizedResponse("a request with a body needs an access token"));
  return true;
}

void HttpSession::RefuseAsOneTooMany() {
  if (shared_->extras.security) shared_->extras.security->refused(Remote(), "too many connections");
  // Shaking hands with everybody who is too much would be the most that a flood could cost.
  if (stream_.is_encrypted()) return Close();
  Respond(BusyResponse("too many connections: reuse them, or try again later"));
}

void HttpSession::Enter(State state, std::chrono::milliseconds limit) {
  state_ = state;
  deadline_ = Clock::now() + limit;
}

void HttpSession::ReadHeader() {
  const HttpOptions& options = shared_->options;
  Enter(State::kReading, keep_alive_ ? options.keep_alive_timeout : options.idle_timeout);
  version_ = 11;
  keep_alive_ = false;  // until a whole request says otherwise
  head_ = false;
  hides_reasons_ = false;
  page_.clear();
  parser_.emplace();
  const std::size_t header_max = HeaderMax(*shared_);
  buffer_.max_size(std::max(buffer_.max_size(), header_max + kReadAhead));
  parser_->header_limit(static_cast<std::uint32_t>(header_max));
  body_max_ = std::max(ValueBodyMax(*shared_), shared_->options.file_bytes_max);
  parser_->body_limit(body_max_);
  AwaitRequestLine();
}

void HttpSession::AwaitRequestLine() {
  const std::string_view arrived(static_cast<const char*>(buffer_.data().data()), buffer_.size());
  buffer_.consume(std::min(arrived.find_first_not_of("\r\n"), arrived.size()));
  if (buffer_.size() == 0) {
    return stream_.async_read_some(buffer_.prepare(kReadAhead),
                                   [self = shared_from_this()](Code error, std::size_t size) {
                                     if (self->state_ != State::kReading) return;
                                     if (error) return self->Close();
                                     self->buffer_.commit(size);
                                     self->AwaitRequestLine();
                                   });
  }
  Enter(State::kReading, shared_->options.idle_timeout);
  http::async_read_header(
      stream_, buffer_, *parser_,
      [self = shared_from_this()](Code error, std::size_t) { self->OnHeader(error); });
}

void HttpSession::OnHeader(Code error) {
  if (state_ != State::kReading) return;
  if (error) return OnReadError(error);
  Enter(State::kReading, shared_->options.idle_timeout);  // the wait for the request is over
  const auto& request = parser_->get();
  page_ = std::string(request[http::field::origin]);
  if (auto refusal = RefuseTransfer(request)) return Respond(std::move(*refusal));
  if (RefuseStranger(request) || RefuseStrangeBody()) return;
  if (parser_->chunked()) header_ = request.base();
  body_max_ = BodyMax(*shared_, {request.target().data(), request.target().size()});
  if (parser_->content_length().value_or(0) > body_max_)
    return OnReadError(http::error::body_limit);
  parser_->body_limit(body_max_);
  if (!ReserveBody()) return;
  const bool waits = boost::beast::iequals(request[http::field::expect], "100-continue");
  if (!waits || request.version() < 11) return ReadBody();
  asio::async_write(stream_, asio::buffer(kContinue),
                    [self = shared_from_this()](Code failed, std::size_t) {
                      if (self->state_ != State::kReading) return;
                      if (failed) return self->Close();
                      self->ReadBody();
                    });
}

bool HttpSession::ReserveBody() {
  // One of unknown length may become as long as any.
  const std::size_t length = parser_->chunked() ? body_max_ : parser_->content_length().value_or(0);
  body_share_ = shared_->bodies.Take(length);
  if (body_share_) return true;
  if (History* history = shared_->options.history) history->AddRequest(Now().wall, {}, true);
  ++shared_->refused_total;
  Respond(BusyResponse("too much is being sent to this process at once: try again later"));
  return false;
}

void HttpSession::ReadBody() {
  http::async_read(
      stream_, buffer_, *parser_,
      [self = shared_from_this()](Code error, std::size_t) { self->OnRequest(error); });
}

void HttpSession::OnReadError(Code error) {
  if (error == http::error::body_limit) {
    return Respond(TooLarge(BodyTooLarge(LimitsOfServer(*shared_),
                                         "the body is larger than " + std::to_string(body_max_) +
                                             " bytes: what is sent must be smaller")));
  }
  if (error == http::error::header_limit || error == http::error::buffer_overflow) {
    return Respond(TooLarge("the request's line and headers are larger than " +
                            std::to_string(HeaderMax(*shared_)) + " bytes"));
  }
  const bool gone = error == http::error::end_of_stream || error == http::error::partial_message;
  if (gone || error.category() != make_error_code(http::error::bad_method).category()) {
    return Close();
  }
  Respond(ErrorResponse(http::status::bad_request, "bad_request",
                        "this is not HTTP/1.1: " + error.message()));
}

void HttpSession::OnRequest(Code error) {
  if (state_ != State::kReading) return;
  if (error) return OnReadError(error);
  HttpRequest request = parser_->release();
  if (header_) request.base() = *std::exchange(header_, std::nullopt);
  body_share_ = {};  // what becomes of it at the machine is counted there
  ++shared_->requests_total;
  version_ = request.version();
  keep_alive_ = request.keep_alive();
  head_ = request.method() == http::verb::head;
  const bool has_body = request.chunked() || !request.body().empty();
  if (grant_ && has_body && RefuseBadToken()) return;

  if (RefuseWebPage(request)) return;
  if (request.target() == "/system") authorization_ = request[http::field::authorization];
  errand_ = TakeErrand(request);
  if (!page_.empty()) {
    if (auto response = AnswerPage(request, Cors())) return Respond(std::move(*response));
  }
  const auto timeout_max = static_cast<std::uint32_t>(shared_->options.timeout_max.count());
  const std::size_t bytes = request.target().size() + request.body().size();
  auto routed = RouteRequest(std::move(request), timeout_max);
  if (auto* response = std::get_if<HttpResponse>(&routed)) return Respond(std::move(*response));
  Route& route = std::get<Route>(routed);
  if (!page_.empty()) {
    if (auto refusal = RefuseOperation(route.shape)) return Respond(std::move(*refusal));
  }
  Ask(std::move(route), bytes);
}

void HttpSession::Respond(HttpResponse response) {
  timer_.Finish(static_cast<int>(response.result_int()));
  if (state_ == State::kServing) --shared_->requests;
  Enter(State::kWriting, shared_->options.idle_timeout);
  const bool keep_alive = keep_alive_ && !loop_->sessions.are_draining();
  response.version(version_);
  response.keep_alive(keep_alive);
  AllowReading(response, page_, Cors());
  if (hides_reasons_ && response.result() != http::status::ok) {
    response.body().clear();
    response.prepare_payload();
  }
  if (head_) response.body().clear();  // its Content-Length stays, as RFC 9110 has it
  response_ = std::move(response);
  http::async_write(stream_, *response_,
                    [self = shared_from_this(), keep_alive](Code error, std::size_t) {
                      if (self->state_ != State::kWriting) return;
                      self->response_.reset();
                      self->body_share_ = {};
                      if (error) return self->Close();
                      const bool ends = !keep_alive || self->loop_->sessions.are_draining();
                      if (ends) return self->Linger();
                      self->ReadHeader();
                    });
}

void HttpSession::Linger() {
  if (state_ != State::kLingering) {
    Enter(State::kLingering, shared_->options.linger);
    Code ignored;
    stream_.socket().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
  }
  buffer_.clear();
  stream_.async_read_some(buffer_.prepare(kReadAhead),
                          [self = shared_from_this()](Code error, std::size_t) {
                            if (self->state_ != State::kLingering) return;
                            if (error) return self->Close();
                            self->Linger();
                          });
}

void HttpSession::Sweep() {
  if (Clock::now() < deadline_) return;
  if (state_ != State::kServing) return Close();
  ++shared_->unanswered_total;
  Respond(NoAnswerResponse(shape_));
}

void HttpSession::Drain() {
  if (state_ != State::kReading) return;
  if (!parser_ || (!parser_->got_some() && buffer_.size() == 0)) return Close();
  deadline_ = std::min(deadline_, Clock::now() + shared_->options.linger);
}

void HttpSession::Close() {
  if (state_ == State::kClosed) return;
  if (state_ == State::kServing) --shared_->requests;
  state_ = State::kClosed;
  Code ignored;
  stream_.socket().close(ignored);
  loop_->sessions.Remove(shared_from_this());
}

}  // namespace meridian::io
