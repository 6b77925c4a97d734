#include "io/http/write_condition.h"

#include <string>

#include "api/entity_tags.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

}  // namespace

bool HasCondition(const HttpRequest& request) {
  return request.find(http::field::if_match) != request.end() ||
         request.find(http::field::if_none_match) != request.end();
}

Result<api::WriteIf> ReadConditionalWrite(const HttpRequest& request, api::OnKey on,
                                          Content content) {
  const auto match = HeaderList(request, "If-Match");
  const auto none_match = HeaderList(request, "If-None-Match");
  if (match && none_match) {
    return Bad("If-Match and If-None-Match exclude each other: send one");
  }
  if (!content.context.empty()) {
    return Bad(
        "a condition replaces whatever is there when it holds: send the context as If-Match "
        "and nowhere else");
  }
  api::WriteIf write{std::move(on)};
  if (none_match) {
    if (none_match != "*") return Bad("the only If-None-Match of a write is *");
    write.condition = api::Condition::kAbsent;
  } else if (match == "*") {
    write.condition = api::Condition::kPresent;
  } else {
    write.condition = api::Condition::kUnchanged;
    write.context = match.value_or("");
    const auto tags = api::ParseEntityTags(write.context);
    if (!tags || tags->empty()) {
      return Bad("If-Match must be *, or ETags or contexts separated by commas");
    }
  }
  if (request.method() == http::verb::put) write.value = std::move(content.value);
  write.expires_in_ms = content.expires_in_ms;
  return write;
}

}  // namespace meridian::io
