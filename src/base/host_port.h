// An address as one word: in URLs, ZeroMQ's endpoints, logs and options.
//
//     JoinHostPort("127.0.0.1", 7101)  ->  "127.0.0.1:7101"
//     JoinHostPort("::1", 7101)        ->  "[::1]:7101"        and SplitHostPort back
//
// The host is a name or an address; only here does an IPv6 address have brackets.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/bytes.h"

namespace meridian {

struct HostPort {
  std::string host;
  std::uint16_t port = 0;

  friend bool operator==(const HostPort&, const HostPort&) = default;
};

// Whether a host is written as an address, of IPv4 or IPv6, and not as a name.
bool IsAddress(ByteView host);

std::string JoinHostPort(const std::string& host, std::uint16_t port);

// Nothing when it has no host, no port from 1 to 65535, or an IPv6 address without brackets.
std::optional<HostPort> SplitHostPort(ByteView text);

}  // namespace meridian
