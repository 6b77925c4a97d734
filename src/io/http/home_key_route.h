// What a key of a home holds, for people: GET /ns/jobs/home/queue.
//
//     {"type": "hash", "size": 2, "expires_in": 60, "entries": [["name", "Ada"], ["visits", "3"]]}
//
// It is one read-only transaction of Redis commands, of which those for other types fail.

#pragma once

#include <string>

#include "api/answer.h"
#include "io/http/http_routes.h"

namespace meridian::io {

api::Command HomeKeyCommand(const std::string& space, const Bytes& key);
HttpResponse HomeKeyResponse(const api::ClientAnswer& answer);

}  // namespace meridian::io
