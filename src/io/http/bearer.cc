#include "io/http/bearer.h"

#include <boost/beast/core/string.hpp>

#include "io/http/console_file.h"
#include "io/http/http_answers.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

constexpr std::string_view kBearer = "Bearer ";

}  // namespace

std::string_view TokenIn(const HttpRequest& request) {
  const auto field = request[http::field::authorization];
  std::string_view value(field.data(), field.size());
  if (value.size() <= kBearer.size() ||
      !boost::beast::iequals(value.substr(0, kBearer.size()), kBearer)) {
    return {};
  }
  value.remove_prefix(kBearer.size());
  while (value.starts_with(' ')) value.remove_prefix(1);
  return value;
}

bool IsForEverybody(Page page) {
  return page == Page::kHealth || page == Page::kReady || page == Page::kRegionReady ||
         page == Page::kNodeReady || page == Page::kRedisReady || page == Page::kOpenApi ||
         page == Page::kConsole;
}

bool IsForEverybody(const HttpRequest& request) {
  // A browser asks whether it may ask, and has no token for that.
  if (request.method() == http::verb::options) return true;
  const auto target = request.target();
  const std::string_view path = std::string_view(target.data(), target.size());
  const std::string_view page = path.substr(0, path.find('?'));
  return page == "/health" || page == "/ready" || page == "/ready/region" ||
         page == "/ready/node" || page == "/ready/redis" || page == "/openapi.yaml" ||
         FindConsoleFile(page) != nullptr;
}

HttpResponse UnauthorizedResponse(std::string_view why) {
  HttpResponse response = ErrorResponse(http::status::unauthorized, "unauthorized", why);
  response.set(http::field::www_authenticate, "Bearer realm=\"meridian\"");
  return response;
}

HttpResponse ForbiddenResponse(std::string_view why) {
  return ErrorResponse(http::status::forbidden, "forbidden", why);
}

}  // namespace meridian::io
