// Asks another process one thing over HTTP, without holding anybody up: for a machine's thread.
//
//     Fetch(loop.get_executor(),
//           {.to = {"10.0.2.1", 7101}, .name = "eu-west-1", .request = request},
//           [](Result<HttpResponse> reply) { ... });
//
// With a TLS context it speaks to nobody but the process of that name and system: what the request
// holds, such as an access token, is shown to no other. `done` is called once, from the loop, and
// never before Fetch returns. An error says in a few words why there is no reply.

#pragma once

#include <chrono>
#include <functional>

#include "io/http/http_routes.h"
#include "io/security/tls.h"
#include "io/tcp/tcp.h"

namespace meridian::io {

struct FetchOrder {
  Endpoint to;
  PeerName peer = {};        // whose certificate it has to show
  TlsContext tls = nullptr;  // none: in clear
  HttpRequest request = {};
  std::chrono::milliseconds timeout{2'000};
  std::size_t body_bytes_max = std::size_t{16} << 20;
};

void Fetch(const asio::any_io_executor& loop, FetchOrder order,
           std::function<void(Result<HttpResponse>)> done);

}  // namespace meridian::io
