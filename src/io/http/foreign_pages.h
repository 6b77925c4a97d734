// Keeps web pages away from a server without credentials, which any browser on its machine or in
// its network can reach.
//
//     Host: pages.example       A page may have pointed its own name here (DNS rebinding). The
//                               browser then lets it read the answers.
//     Origin: https://other     The request comes from a page that `cors` does not list.
//
// Load balancers and Prometheus may know the server by any name. So under a foreign one, /metrics
// is refused only to what may be a browser, and the health checks tell that no more than a status.

#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "io/http/cors.h"

namespace meridian::io {

// These are called only for the few requests that need them.
struct KnownNames {
  std::function<bool(std::string_view host)> is_in_topology;
  std::function<WebOrigins()> cors;
};

std::optional<HttpResponse> RefuseForeignPage(const HttpRequest& request, const KnownNames& names);
// Returns whether a page that has pointed its own name here could read the response.
bool MayBeRebound(const HttpRequest& request, const KnownNames& names);

}  // namespace meridian::io
