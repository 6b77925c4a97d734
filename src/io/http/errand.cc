#include "io/http/errand.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "io/http/http_answers.h"
#include "io/http/http_fetch.h"
#include "io/http/request_parameters.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

constexpr std::string_view kAt = "/at/";
constexpr std::chrono::milliseconds kErrandPatience{10'000};

// Whom the target is for; empty: this process.
std::string_view ProcessIn(std::string_view target) {
  if (!target.starts_with(kAt)) return {};
  const std::size_t end = target.find('/', kAt.size());
  return end == std::string_view::npos ? std::string_view() : target.substr(0, end);
}

// What the other process is shown: neither an origin nor anything else that is about us.
HttpRequest Onward(const HttpRequest& request) {
  const bool is_head = request.method() == http::verb::head;  // the answer loses its body here
  HttpRequest onward(is_head ? http::verb::get : request.method(), request.target(), 11);
  for (const auto field : {http::field::authorization, http::field::accept}) {
    if (!request[field].empty()) onward.set(field, request[field]);
  }
  for (const char* const name : {"If-Match", "If-None-Match"}) {
    if (const auto list = HeaderList(request, name)) onward.set(name, *list);
  }
  onward.body() = request.body();
  return onward;
}

bool ChangesSomething(const HttpRequest& request) {
  return request.method() != http::verb::get &&
         !(request.method() == http::verb::post && request.target() == "/topology/plan");
}

// The namespace whose rows the command reads; null if it is about none.
const std::string* SpaceReadBy(const api::Command& command) {
  if (const auto* on_key = std::get_if<api::KeyCommand>(&command)) {
    return &api::OnKeyOf(*on_key).space;
  }
  const auto* many = std::get_if<api::ManyKeysCommand>(&command);
  if (const auto* list = std::get_if<api::ListKeys>(many)) return &list->space;
  if (const auto* changes = std::get_if<api::ReadChanges>(many)) return &changes->space;
  const auto* copy = std::get_if<api::GetCopy>(std::get_if<api::AdminCommand>(&command));
  return copy == nullptr ? nullptr : &copy->space;
}

// Why the answer must not pass through this process; nothing if it may.
std::optional<HttpResponse> ResidencyRefusal(const SystemMap& map, const Neighbour& there,
                                             const HttpRequest& request) {
  if (!map.may_enter) return std::nullopt;
  auto routed = RouteRequest(request, UINT32_MAX);
  if (auto* refusal = std::get_if<HttpResponse>(&routed)) return std::move(*refusal);
  const Route& route = std::get<Route>(routed);
  const auto forbidden = [&](const std::string& what) {
    return ErrorResponse(http::status::forbidden, "forbidden",
                         what + " restricted to other regions: ask " + there.name + " itself");
  };
  const Page page = route.shape.page;
  const bool names_keys = page == Page::kHot || page == Page::kSlow || page == Page::kRepair;
  if (names_keys && there.holds_restricted) return forbidden("this may name keys that are");
  const std::string* space = SpaceReadBy(route.command);
  if (space == nullptr) return std::nullopt;
  const auto known = map.may_enter->find(*space);
  // It may be a restricted one of an epoch that has not arrived here.
  if (known == map.may_enter->end()) {
    return ErrorResponse(http::status::bad_request, "bad_request",
                         "there is no namespace '" + *space + "', as far as this process knows");
  }
  if (known->second) return std::nullopt;
  return forbidden("namespace '" + *space + "' is");
}

HttpResponse ReplyOf(const std::string& process, const Result<HttpResponse>& reply) {
  if (!reply) {
    return ErrorResponse(http::status::bad_gateway, "unreachable",
                         process + ": " + reply.error().message);
  }
  HttpResponse response(reply->result(), 11);
  for (const auto field : {http::field::content_type, http::field::cache_control, http::field::etag,
                           http::field::vary}) {
    if (!(*reply)[field].empty()) response.set(field, (*reply)[field]);
  }
  if (response.result() == http::status::not_modified) return response;
  response.body() = reply->body();
  response.prepare_payload();
  return response;
}

}  // namespace

// A browser would resolve the keys `.` and `..` in a path, but leaves a query alone.
std::string_view TargetThere(std::string_view target) {
  const std::size_t prefix = ProcessIn(target).size();
  target.remove_prefix(prefix);
  if (prefix != 0 && target.starts_with("/?/")) target.remove_prefix(2);
  return target;
}

std::optional<Errand> TakeErrand(HttpRequest& request) {
  if (!std::string_view(request.target()).starts_with(kAt)) return std::nullopt;
  const std::string target(request.target());
  const std::string_view process = ProcessIn(target);
  if (process.empty()) return std::nullopt;
  request.target(TargetThere(target));
  return Errand{std::string(process.substr(kAt.size())), Onward(request)};
}

void RunErrand(const asio::any_io_executor& loop, const Neighbours& neighbours, Errand errand,
               std::function<void(HttpResponse)> done) {
  if (ChangesSomething(errand.request)) {
    return done(ErrorResponse(http::status::forbidden, "forbidden",
                              "only what changes nothing is asked of another process through this "
                              "one: ask " +
                                  errand.process + " itself"));
  }
  const SystemMap map = neighbours.map();
  const auto there = std::ranges::find(map.processes, errand.process, &Neighbour::name);
  if (there == map.processes.end()) {
    return done(ErrorResponse(http::status::not_found, "not_found",
                              "there is no process " + errand.process + " in this system"));
  }
  if (auto refusal = ResidencyRefusal(map, *there, errand.request))
    return done(std::move(*refusal));
  FetchOrder order{there->http, {map.system, there->name}, neighbours.tls()};
  order.timeout = kErrandPatience;
  order.body_bytes_max = kErrandBytesMax;
  order.request = std::move(errand.request);
  Fetch(loop, std::move(order),
        [name = there->name, done = std::move(done)](const Result<HttpResponse>& reply) {
          done(ReplyOf(name, reply));
        });
}

}  // namespace meridian::io
