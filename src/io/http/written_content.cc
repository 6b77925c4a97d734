#include "io/http/written_content.h"

#include <boost/beast/core/string.hpp>
#include <charconv>

#include "io/http/json_body.h"

namespace meridian::io {
namespace {

using boost::beast::iequals;

constexpr std::string_view kRaw = "application/octet-stream";
constexpr std::string_view kJson = "application/json";

std::string_view Trimmed(std::string_view text) {
  while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
  while (text.ends_with(' ') || text.ends_with('\t')) text.remove_suffix(1);
  return text;
}

// Takes the text up to `separator` off the front of `rest`, and the separator too.
std::string_view TakeItem(std::string_view& rest, char separator) {
  const std::string_view item = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), item.size() + 1));
  return Trimmed(item);
}

// What "application/json;q=0.5, text/html" says of a media type: 0.5, 1, or 0 if it is not named.
double WeightOf(std::string_view header, std::string_view type) {
  while (!header.empty()) {
    std::string_view item = TakeItem(header, ',');
    if (!iequals(TakeItem(item, ';'), type)) continue;
    double weight = 1;
    while (!item.empty()) {
      const std::string_view parameter = TakeItem(item, ';');
      if (!iequals(parameter.substr(0, 2), "q=")) continue;
      std::from_chars(parameter.data() + 2, parameter.data() + parameter.size(), weight);
    }
    return weight;
  }
  return 0;
}

bool WantsRaw(const HttpRequest& request) {
  const std::string accept = HeaderList(request, "Accept").value_or("");
  const double raw = WeightOf(accept, kRaw);
  return raw > 0 && raw >= WeightOf(accept, kJson);
}

bool IsRaw(const HttpRequest& request) {
  return WeightOf(request["Content-Type"], kRaw) > 0;
}

// Tokens are text already (crdt/context_token); the node says whether one is good.
Result<Done> SetContext(std::string_view context, Content& content) {
  if (context.empty()) {
    return Bad("the context is empty: send the one of an earlier answer, or none at all");
  }
  if (!content.context.empty() && content.context != context) {
    return Bad("the context in the body differs from the one in the header: send one");
  }
  content.context = context;
  return Done{};
}

Result<Done> SetExpiry(const nlohmann::json& body, Content& content) {
  const Result<std::uint64_t> expires = ReadExpiresIn(body);
  if (!expires) return expires.failure();
  if (*expires == 0) return Done{};
  if (content.expires_in_ms != 0 && content.expires_in_ms != *expires) {
    return Bad("\"expires_in\" in the body differs from TTL: send one");
  }
  content.expires_in_ms = *expires;
  return Done{};
}

Result<nlohmann::json> ReadBody(ByteView text, bool put) {
  auto body =
      ReadObject(text, put ? R"(the body must be JSON, {"value": "..."}; for raw bytes send )"
                             "Content-Type: application/octet-stream"
                           : R"(the body must be empty or JSON, {"context": "..."})");
  if (!body) return body;
  const Result<Done> known =
      put ? RefuseUnknown(*body, {"value", "encoding", "context", "expires_in"})
          : RefuseUnknown(*body, {"context"});
  if (!known) return known.failure();
  return body;
}

Result<Done> ReadJson(ByteView text, bool put, Content& content) {
  Result<nlohmann::json> body = ReadBody(text, put);
  if (!body) return body.failure();
  if (body->contains("context")) {
    const Result<Bytes> context = TakeText(*body, "context");
    if (!context) return context.failure();
    if (Result<Done> set = SetContext(*context, content); !set) return set;
  }
  if (!put) return Done{};
  if (Result<Done> set = SetExpiry(*body, content); !set) return set;
  Result<Bytes> value = TakeValue(*body);
  if (!value) return value.failure();
  content.value = std::move(*value);
  return Done{};
}

}  // namespace

Shape ShapeOfValue(const HttpRequest& request) {
  Shape shape;
  shape.write = !IsRead(request.method());
  shape.raw = WantsRaw(request);
  shape.context_header =
      shape.raw || request.method() == boost::beast::http::verb::head || IsRaw(request);
  shape.if_match = HeaderList(request, "If-Match");
  shape.if_none_match = HeaderList(request, "If-None-Match");
  return shape;
}

Result<Content> ReadContent(HttpRequest& from, const Parameters& parameters, bool put) {
  Content content;
  if (const auto context = from.find(kContextHeader); context != from.end()) {
    if (Result<Done> set = SetContext(context->value(), content); !set) return set.failure();
  }
  if (put) {
    const Result<std::uint64_t> expires = ReadExpiry(parameters);
    if (!expires) return expires.failure();
    content.expires_in_ms = *expires;
  } else if (Result<Done> refused = RefuseExpiry(parameters); !refused) {
    return refused.failure();
  }
  if (put && IsRaw(from)) {
    content.value = std::move(from.body());
    return content;
  }
  if (!put && from.body().empty()) return content;
  if (Result<Done> read = ReadJson(from.body(), put, content); !read) return read.failure();
  return content;
}

}  // namespace meridian::io
