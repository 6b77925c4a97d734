#include "io/redis/redis_url.h"

#include <curl/curl.h>

#include <charconv>
#include <memory>
#include <string_view>

#include "io/url/url_decoding.h"

namespace meridian::io::redis {
namespace {

template <class Number>
bool ReadWhole(std::string_view text, Number& number) {
  const auto parsed = std::from_chars(text.begin(), text.end(), number);
  return parsed.ec == std::errc() && parsed.ptr == text.end();
}

Failure NoRedisUrl(const std::string& why) {
  return Fail(ErrorCode::kInvalidArgument,
              "invalid Redis URL: " + why +
                  "; it has the form redis[s]://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE]");
}

// Returns an empty text if the URL lacks the part.
std::string PartOfUrl(CURLU* url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url, part, &text, 0) != CURLUE_OK) return {};
  return std::unique_ptr<char, void (*)(void*)>(text, curl_free).get();
}

// `place` is HOST[:PORT][/DATABASE].
Result<RedisUrl> WithPlace(RedisUrl url, const std::string& place) {
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(curl_url(), curl_url_cleanup);
  const CURLUcode code = curl_url_set(parsed.get(), CURLUPART_URL, ("redis://" + place).c_str(),
                                      CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS);
  const auto part = [&parsed](CURLUPart which) { return PartOfUrl(parsed.get(), which); };
  const std::string port = part(CURLUPART_PORT);
  if (code != CURLUE_OK || place.starts_with('/') ||
      (!port.empty() && (!ReadWhole(port, url.port) || url.port == 0))) {
    return NoRedisUrl("its host or port is wrong");
  }
  if (!(part(CURLUPART_QUERY) + part(CURLUPART_FRAGMENT)).empty()) {
    return NoRedisUrl("it takes no parameters");
  }
  url.host = part(CURLUPART_HOST);
  if (url.host.starts_with('[')) url.host = url.host.substr(1, url.host.size() - 2);
  if (const std::string zone = part(CURLUPART_ZONEID); !zone.empty()) url.host += '%' + zone;
  const std::string path = part(CURLUPART_PATH);
  if (path.size() > 1 && !ReadWhole(path.substr(1), url.database.emplace())) {
    return NoRedisUrl("its database is not a number");
  }
  return url;
}

}  // namespace

// Passwords are pasted with slashes, spaces and at signs. libcurl refuses those, so it gets only
// what follows the login.
Result<RedisUrl> ParseRedisUrl(const std::string& text) {
  RedisUrl url;
  url.uses_tls = text.starts_with("rediss://");
  if (!url.uses_tls && !text.starts_with("redis://")) return NoRedisUrl("its scheme is wrong");
  const std::string_view rest = std::string_view(text).substr(text.find('/') + 2);
  const std::size_t at = rest.rfind('@');
  if (at == std::string_view::npos) return WithPlace(std::move(url), std::string(rest));
  const std::string_view login = rest.substr(0, at);
  const std::size_t colon = login.find(':');
  const bool has_colon = colon != std::string_view::npos;
  const Result<Bytes> user = PercentDecode(has_colon ? login.substr(0, colon) : "");
  const Result<Bytes> password = PercentDecode(has_colon ? login.substr(colon + 1) : login);
  if (!user || !password) return NoRedisUrl("write a % in the user or password as %25");
  url.user = *user;
  url.password = *password;
  return WithPlace(std::move(url), std::string(rest.substr(at + 1)));
}

}  // namespace meridian::io::redis
