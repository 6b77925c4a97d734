// What a PUT or DELETE of a value brings along, as bytes or as JSON, and what it wants back.
//
//     {"value": "milk", "context": "Ab..", "expires_in": 60}  ->  Content{"milk", "Ab..", 60'000}
//     milk, with Content-Type: application/octet-stream       ->  Content{"milk"}

#pragma once

#include "io/http/request_parameters.h"

namespace meridian::io {

struct Content {
  Bytes value;  // of a put
  Bytes context;
  std::uint64_t expires_in_ms = 0;  // of a put; 0: never
};

// Leaves the request's body empty. Failures are kInvalidArgument.
Result<Content> ReadContent(HttpRequest& from, const Parameters& parameters, bool put);

// How the answer has to look.
Shape ShapeOfValue(const HttpRequest& request);

}  // namespace meridian::io
