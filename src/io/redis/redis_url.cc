#include "io/redis/redis_url.h"

#include <charconv>
#include <string_view>

#include "base/host_port.h"

namespace meridian::io::redis {
namespace {

template <class Number>
bool ReadWhole(std::string_view text, Number& number, int base = 10) {
  const auto parsed = std::from_chars(text.begin(), text.end(), number, base);
  return !text.empty() && parsed.ec == std::errc() && parsed.ptr == text.end();
}

// A percent sign without two hexadecimal digits behind it stands for itself.
std::string DecodeUserInfo(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::uint8_t byte = 0;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && ReadWhole(text.substr(i + 1, 2), byte, 16);
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

Failure NoRedisUrl(const std::string& why) {
  return Fail(ErrorCode::kInvalidArgument,
              "invalid Redis URL: " + why +
                  "; it has the form redis[s]://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE]");
}

}  // namespace

Result<RedisUrl> ParseRedisUrl(const std::string& text) {
  RedisUrl url;
  url.uses_tls = text.starts_with("rediss://");
  if (!url.uses_tls && !text.starts_with("redis://")) return NoRedisUrl("its scheme is wrong");
  std::string_view rest = std::string_view(text).substr(text.find('/') + 2);
  if (const std::size_t at = rest.rfind('@'); at != std::string_view::npos) {
    const std::string_view who = rest.substr(0, at);
    const std::size_t colon = who.find(':');
    const bool has_colon = colon != std::string_view::npos;
    if (has_colon) url.user = DecodeUserInfo(who.substr(0, colon));
    url.password = DecodeUserInfo(has_colon ? who.substr(colon + 1) : who);
    url.has_lone_password = !has_colon && !who.empty();
    rest.remove_prefix(at + 1);
  }
  if (const std::size_t slash = rest.find('/'); slash != std::string_view::npos) {
    const std::string_view database = rest.substr(slash + 1);
    if (!database.empty() && !ReadWhole(database, url.database.emplace())) {
      return NoRedisUrl("its database is not a number");
    }
    rest = rest.substr(0, slash);
  }
  const bool has_port = rest.find(':') != std::string_view::npos && !rest.ends_with(']');
  const auto place = SplitHostPort(has_port ? std::string(rest) : std::string(rest) + ":6379");
  if (!place) return NoRedisUrl("its host or port is wrong");
  url.host = place->host;
  url.port = place->port;
  return url;
}

std::string ToString(const RedisUrl& url) {
  return (url.uses_tls ? "rediss://" : "redis://") + JoinHostPort(url.host, url.port);
}

}  // namespace meridian::io::redis
