#include "io/http/cors.h"

#include <algorithm>

#include "io/http/http_answers.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

// All that any path offers; what it does not is a 405 of its own.
constexpr const char* kPageMethods = "GET, HEAD, PUT, POST, PATCH, DELETE";
constexpr const char* kPageHeaders =
    "Accept, Authorization, Content-Type, X-Meridian-Context, X-Meridian-Session, Consistency, R, "
    "W, Sloppy, Timeout-Ms, TTL, If-Match, If-None-Match";
// Those of our answers that browsers would keep from the page.
constexpr const char* kShownHeaders =
    "X-Meridian-Context, X-Meridian-Session, TTL, Retry-After, Allow, ETag";
constexpr const char* kRememberSeconds = "7200";  // no browser remembers an answer for longer

bool AllowsAll(const WebOrigins& allowed) {
  return std::ranges::find(allowed, "*") != allowed.end();
}

// A plan is asked for with a POST, for the file is long; it changes nothing.
bool OnlyReads(const HttpRequest& request) {
  const http::verb method = request.method();
  return method == http::verb::get || method == http::verb::head || method == http::verb::options ||
         (method == http::verb::post && request.target() == "/topology/plan");
}

HttpResponse Forbidden(const std::string& message) {
  return ErrorResponse(http::status::forbidden, "forbidden", message);
}

HttpResponse WelcomePage() {
  HttpResponse response(http::status::no_content, 11);
  response.set(http::field::access_control_allow_methods, kPageMethods);
  response.set(http::field::access_control_allow_headers, kPageHeaders);
  response.set(http::field::access_control_max_age, kRememberSeconds);
  return response;
}

}  // namespace

bool IsAllowedOrigin(std::string_view page, const WebOrigins& allowed) {
  return AllowsAll(allowed) || std::ranges::find(allowed, page) != allowed.end();
}

std::optional<HttpResponse> AnswerPage(const HttpRequest& request, const WebOrigins& allowed) {
  const std::string page(request[http::field::origin]);
  const bool asks = request.method() == http::verb::options &&
                    request.find(http::field::access_control_request_method) != request.end();
  if (!asks && OnlyReads(request)) return std::nullopt;
  if (!IsAllowedOrigin(page, allowed)) {
    return Forbidden("web pages of " + page +
                     " may not do this: to allow it, list that origin under \"cors\" in the "
                     "topology file");
  }
  if (asks) return WelcomePage();
  return std::nullopt;
}

std::optional<HttpResponse> RefuseOperation(const Shape& shape) {
  static constexpr Page kOperations[] = {Page::kAudit,  Page::kRevocation, Page::kDisconnect,
                                         Page::kAdmit,  Page::kRescue,     Page::kFinalize,
                                         Page::kBackup, Page::kRepairOrder};
  const bool operates = std::ranges::count(kOperations, shape.page) != 0 ||
                        (shape.page == Page::kTopology && shape.write);
  if (!operates) return std::nullopt;
  return Forbidden("this is for operators, not for web pages: use `meridian`");
}

void AllowReading(HttpResponse& response, std::string_view page, const WebOrigins& allowed) {
  if (allowed.empty()) return;
  const bool all = AllowsAll(allowed);
  // Also without an Origin: a cache must not give this answer to a page, nor a page's to others.
  const std::string others(response[http::field::vary]);
  if (!all && !others.ends_with("Origin")) {  // A response through /at/ has it already.
    response.set(http::field::vary, others.empty() ? "Origin" : others + ", Origin");
  }
  if (page.empty() || !IsAllowedOrigin(page, allowed)) return;
  response.set(http::field::access_control_allow_origin, all ? "*" : std::string(page));
  response.set(http::field::access_control_expose_headers, kShownHeaders);
}

}  // namespace meridian::io
