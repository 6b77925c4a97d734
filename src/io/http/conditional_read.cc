#include "io/http/conditional_read.h"

#include <algorithm>

#include "api/entity_tags.h"
#include "base/hash.h"
#include "io/http/http_answers.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

// A response can carry its context in two headers, and some proxies allow only 4 KiB for all.
constexpr std::size_t kTaggedContextMax = 1024;

bool ListsTag(std::string_view list, std::string_view current, bool accepts_weak) {
  if (list == "*") return true;
  const auto tags = api::ParseEntityTags(list);
  return tags && !current.empty() && std::ranges::any_of(*tags, [&](const api::EntityTag& tag) {
           return tag.opaque == current && (accepts_weak || !tag.is_weak);
         });
}

}  // namespace

HttpResponse WithValidator(HttpResponse response, const Shape& shape, std::string_view context) {
  if (response.result() != http::status::ok) return response;
  std::string tag;
  if (!context.empty() && context.size() <= kTaggedContextMax) {
    tag = api::MakeEntityTag(context, HashOf(response.body(), shape.raw ? 1 : 0));
    response.set(http::field::etag, '"' + tag + '"');
    response.set(http::field::vary, "Accept");
  }
  if (shape.if_match && !ListsTag(*shape.if_match, tag, /*accepts_weak=*/false)) {
    return ErrorResponse(http::status::precondition_failed, "precondition_failed",
                         "If-Match does not list the current ETag");
  }
  if (shape.if_none_match && ListsTag(*shape.if_none_match, tag, /*accepts_weak=*/true)) {
    response.result(http::status::not_modified);
    response.body().clear();
    response.erase(http::field::content_type);
    response.erase(http::field::content_length);
  }
  return response;
}

}  // namespace meridian::io
