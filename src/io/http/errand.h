// A request that another process of the system is to answer: GET /at/eu-west-1/kv/cart.
//
//     auto errand = TakeErrand(request);        request is GET /kv/cart now: judged as if it were
//     RunErrand(loop, neighbours, *errand, [](HttpResponse reply) { ... });      for this process
//
// Only what changes nothing is carried, and only to processes of the topology, once.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "io/http/http_routes.h"
#include "io/http/neighbours.h"

namespace meridian::io {

// An answer that is longer is none: what these take of memory has to be bounded.
inline constexpr std::size_t kErrandBytesMax = std::size_t{2} << 20;

struct Errand {
  std::string process;
  HttpRequest request;
};

// Nothing: the request is for this process.
std::optional<Errand> TakeErrand(HttpRequest& request);

// The target without what says whom it is for: "/at/eu-west-1/status" and "/status" are "/status".
std::string_view TargetThere(std::string_view target);

void RunErrand(const asio::any_io_executor& loop, const Neighbours& neighbours, Errand errand,
               std::function<void(HttpResponse)> done);

}  // namespace meridian::io
