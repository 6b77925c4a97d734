// Who may use an encrypted server: clients that speak TLS and show an access token.
//
// HTTP wants a token with each request but those about its health, a connection of Redis' protocol
// wants one before anything else.

#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "api/access.h"
#include "base/result.h"
#include "io/security/tls.h"

namespace meridian::io {

struct ServerAccess {
  std::function<TlsContext()> tls;  // for the next connection
  std::function<Result<api::Grant>(std::string_view token)> check;
  std::function<void(const std::string& who, const std::string& why)> refused;  // for the log
};

}  // namespace meridian::io
