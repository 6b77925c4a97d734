#include "io/http/write_condition.h"

#include <string>

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

// Clients may put a context into quotation marks, as they do with entity tags.
std::string_view Unquoted(std::string_view text) {
  const bool is_quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

bool HasCondition(const HttpRequest& request) {
  return request.find(http::field::if_match) != request.end() ||
         request.find(http::field::if_none_match) != request.end();
}

Result<api::WriteIf> ReadConditionalWrite(const HttpRequest& request, api::OnKey on,
                                          Content content) {
  const auto match = request.find(http::field::if_match);
  const auto none_match = request.find(http::field::if_none_match);
  if (match != request.end() && none_match != request.end()) {
    return Bad("If-Match and If-None-Match exclude each other: send one");
  }
  if (!content.context.empty()) {
    return Bad(
        "a condition replaces whatever is there when it holds: send the context as If-Match "
        "and nowhere else");
  }
  api::WriteIf write{std::move(on)};
  if (none_match != request.end()) {
    if (none_match->value() != "*") return Bad("the only If-None-Match of a write is *");
    write.condition = api::Condition::kAbsent;
  } else if (match->value() == "*") {
    write.condition = api::Condition::kPresent;
  } else {
    write.condition = api::Condition::kUnchanged;
    write.context = Bytes(Unquoted({match->value().data(), match->value().size()}));
    if (write.context.empty()) return Bad("If-Match is empty: send * or a context");
  }
  if (request.method() == http::verb::put) write.value = std::move(content.value);
  write.expires_in_ms = content.expires_in_ms;
  return write;
}

}  // namespace meridian::io
