#include "io/http/admin_log_routes.h"

#include <nlohmann/json.hpp>

#include "api/admin_event.h"
#include "base/hex_digits.h"
#include "io/http/http_answers.h"
#include "io/http/repair_routes.h"
#include "io/http/request_parameters.h"
#include "io/url/url_decoding.h"

namespace meridian::io {

Result<api::Command> ReadEventsQuery(ByteView query) {
  Result<Named> named = ParseNamed(query, {"limit", "before"});
  if (!named) return named.failure();
  api::GetEvents request;
  if (named->contains("limit")) {
    const Result<std::uint64_t> limit = NumberOf("limit", named->at("limit"));
    if (!limit || *limit == 0 || *limit > api::GetEvents::kLimitMax) {
      return Bad("limit must be a whole number from 1 to 1000");
    }
    request.limit = *limit;
  }
  request.before = (*named)["before"];
  if (!request.before.empty() && request.before.size() != 2 * kHexDigitsOfWord) {
    return Bad("before must be the id of an event");
  }
  return api::Command(std::move(request));
}

HttpResponse EventsResponse(const api::ClientAnswer& answer) {
  using Json = nlohmann::json;
  if (answer.status != api::Status::kOk) return RefusalResponse(answer);
  const auto page = Decode<api::EventPage>(answer.values.empty() ? ByteView() : answer.values[0]);
  if (!page) {
    return ErrorResponse(boost::beast::http::status::internal_server_error, "internal",
                         "the page of events is damaged: " + page.error().message);
  }
  Json events = Json::array();
  for (const auto& [id, event] : page->events) {
    events.push_back({{"id", id},
                      {"time_ms", event.time_ms},
                      {"who", event.caller.subject},
                      {"token", event.caller.token_id},
                      {"from", event.caller.host},
                      {"process", event.process},
                      {"action", event.action},
                      {"detail", event.detail},
                      {"outcome", NameOf(event.outcome)},
                      {"message", event.message}});
  }
  const Json body = {{"events", std::move(events)}, {"more", page->more}};
  return PageResponse("application/json",
                      body.dump(-1, ' ', true, Json::error_handler_t::replace) + '\n');
}

}  // namespace meridian::io
