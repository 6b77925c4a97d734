// The ETag of a value or field, and the preconditions of a GET or HEAD (RFC 9110, 13.2).

#pragma once

#include <string_view>

#include "io/http/http_routes.h"

namespace meridian::io {

// Adds the ETag to a 200, and turns it into a 304 or 412 if a precondition says so. Other responses
// pass unchanged. With an empty `context` there is no ETag, and only `*` matches.
HttpResponse WithValidator(HttpResponse response, const Shape& shape, std::string_view context);

}  // namespace meridian::io
