// The HTTP endpoint of a process: listens and hands requests to the machine.
//
//     HttpServer server(context, {.host = "127.0.0.1", .port = 7101}, serve, {});
//     Result<Done> started = server.Start();
//     ...
//     server.Stop([&] { context.stop(); });   // SIGTERM: finish what runs, then go
//
// Call it from the machine's thread; connections run on the connection loops. Everything is
// bounded: connections, requests at the machine, header, body, and the time each step may take
// (HttpOptions); over a limit the client is told 413 or 503. docs/http.md is the contract with
// clients.

#pragma once

#include <boost/asio/io_context.hpp>

#include "io/http/http_session.h"
#include "io/tcp/session_server.h"

namespace meridian::io {

class HttpServer {
 public:
  using Options = HttpOptions;

  // Serves connections on `context` itself.
  HttpServer(boost::asio::io_context& context, Options options, const ServeExchange& serve,
             HttpExtras extras);
  HttpServer(ConnectionLoops& loops, Options options, const ServeExchange& serve,
             HttpExtras extras);
  // Drops every connection; what the machine answers later goes nowhere.
  ~HttpServer();

  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  // Listens. kInvalidArgument where it may not (io/security/exposure), kIo if the port is taken.
  Result<Done> Start();
  // Stops listening, closes idle connections, lets running requests finish. `drained` is called
  // from the loop when the last one is done; how long that may take is the caller's business.
  void Stop(std::function<void()> drained = {});

  std::uint16_t port() const { return server_.port(); }
  std::size_t connections() const { return shared_->connections; }

 private:
  HttpServer(ConnectionLoops&& loops, Options options, const ServeExchange& serve,
             HttpExtras extras)
      : HttpServer(loops, std::move(options), serve, std::move(extras)) {}

  const std::shared_ptr<HttpShared> shared_;
  SessionServer<HttpSession> server_;
};

}  // namespace meridian::io
