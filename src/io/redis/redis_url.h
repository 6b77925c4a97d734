// The address of a Redis server.
//
//     rediss://reader:se%2Fcret@cache.example:6380/2
//     redis://secret@cache.example                        a password, as for redis-cli

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/host_port.h"
#include "base/result.h"

namespace meridian::io::redis {

struct RedisUrl {
  std::string host;
  std::uint16_t port = 6379;
  std::string user{};      // It is empty for the default user.
  std::string password{};  // Without a user and a password, nobody logs in.
  std::optional<std::uint32_t> database{};
  bool uses_tls = false;
};

// User and password are percent-decoded. No error repeats any part of the text, which may be
// secret. This uses libcurl, so it is for the command line only.
Result<RedisUrl> ParseRedisUrl(const std::string& text);
// Returns the scheme, the host and the port.
inline std::string ToString(const RedisUrl& url) {
  return (url.uses_tls ? "rediss://" : "redis://") + JoinHostPort(url.host, url.port);
}

}  // namespace meridian::io::redis
