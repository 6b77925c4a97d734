// Refuses requests whose headers ask for something that is not offered. A client that sends such a
// header relies on it, so serving the request without it would do something else than was asked.
//
//     POST with If-None-Match: *            ->  501: nothing here ensures that
//     PUT with Content-Encoding: gzip       ->  415, Accept-Encoding: identity
//     GET with Accept-Language: en          ->  served: a preference, which any answer satisfies
//
// What RFC 9110 defines so that a full answer is always right (preferences, the validators that a
// cache adds to a GET) is served.

#pragma once

#include <optional>

#include "io/http/http_routes.h"

namespace meridian::io {

// The refusal, or nothing if the request can be done as it was asked for. `takes_conditions`: it is
// a request whose conditions are evaluated (io/http/write_condition.h, conditional_read.h).
std::optional<HttpResponse> RefuseHeaders(const HttpRequest& request, bool takes_conditions);

// The same for the headers that say how the body is sent. They count before it is read; if they are
// refused, the connection has to be closed, since nobody knows where the next request begins.
std::optional<HttpResponse> RefuseTransfer(const boost::beast::http::fields& headers);

}  // namespace meridian::io
