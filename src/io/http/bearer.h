// Access tokens over HTTP (RFC 6750): "Authorization: Bearer TOKEN".
//
//     no token, or one that is not good    401 and WWW-Authenticate
//     one that does not grant this         403
//
// Whether a process lives and is ready may be asked by everybody, for load balancers have no
// tokens.

#pragma once

#include <string>
#include <string_view>

#include "io/http/http_routes.h"

namespace meridian::io {

// Empty: the request shows none.
std::string_view TokenIn(const HttpRequest& request);
bool IsForEverybody(Page page);
// The same, told by the target of a request whose body is still to come.
bool IsForEverybody(const HttpRequest& request);

HttpResponse UnauthorizedResponse(std::string_view why);
HttpResponse ForbiddenResponse(std::string_view why);

}  // namespace meridian::io
