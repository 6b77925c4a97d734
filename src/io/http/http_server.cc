#include "io/http/http_server.h"

namespace meridian::io {

HttpServer::HttpServer(asio::io_context& context, Options options, const ServeExchange& serve,
                       HttpExtras extras)
    : HttpServer(ConnectionLoops(context, 0), std::move(options), serve, std::move(extras)) {}

HttpServer::HttpServer(ConnectionLoops& loops, Options options, const ServeExchange& serve,
                       HttpExtras extras)
    : shared_(std::make_shared<HttpShared>(loops.home(), std::move(options), std::move(extras))),
      server_(loops, shared_, serve) {
  shared_->surveyor = server_.loops().front();
}

HttpServer::~HttpServer() = default;

Result<Done> HttpServer::Start() {
  if (Result<Done> listening = server_.Listen(); !listening) {
    return Fail(listening.error().code, "HTTP: " + listening.error().message);
  }
  return Done{};
}

void HttpServer::Stop(std::function<void()> drained) {
  server_.Drain(std::move(drained));
}

}  // namespace meridian::io
