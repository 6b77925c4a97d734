#include "io/http/http_server.h"

namespace meridian::io {
namespace {

// Connections over the limit that may be open for as long as it takes to tell them so.
constexpr std::size_t kRefusalsMax = 64;

}  // namespace

HttpServer::HttpServer(asio::io_context& context, Options options, Serve serve, HttpExtras extras)
    : context_(context), shared_(std::make_shared<HttpShared>(context, std::move(options))) {
  shared_->serve = std::move(serve);
  shared_->extras = std::move(extras);
}

HttpServer::~HttpServer() {
  if (listener_) listener_->Stop();
  shared_->sessions.CloseAll();
}

Result<Done> HttpServer::Start() {
  const HttpOptions& options = shared_->options;
  listener_ = std::make_shared<AcceptLoop>(
      context_, Endpoint{options.host, options.port},
      [this](tcp::socket socket) { Admit(std::move(socket)); }, options.exposure);
  if (Result<Done> listening = listener_->Start(); !listening) {
    return Fail(listening.error().code, "HTTP: " + listening.error().message);
  }
  return Done{};
}

void HttpServer::Admit(tcp::socket socket) {
  boost::system::error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  if (shared_->sessions.size() >= shared_->options.connections_max) DropStranger();
  const std::size_t open = shared_->sessions.size();
  const std::size_t limit = shared_->options.connections_max;
  if (open >= limit) ++shared_->refused_total;
  if (open >= limit + kRefusalsMax) return;
  const auto session = std::make_shared<HttpSession>(std::move(socket), shared_);
  shared_->sessions.Add(session);
  if (open >= limit) {
    session->Refuse(BusyResponse("too many connections: reuse them, or try again later"));
  } else {
    session->Start();
  }
}

// Silent connections of strangers must not keep those out who have a token.
void HttpServer::DropStranger() {
  std::shared_ptr<HttpSession> oldest;
  for (const auto& session : shared_->sessions.all()) {
    if (session->IsStranger() && (!oldest || session->since() < oldest->since())) oldest = session;
  }
  if (!oldest) return;
  ++shared_->refused_total;
  oldest->Close();
}

void HttpServer::Stop(std::function<void()> drained) {
  listener_->Stop();
  shared_->sessions.Drain(std::move(drained));
}

}  // namespace meridian::io
