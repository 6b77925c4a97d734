// Answers about counters, sets, maps, lists of keys and batches as responses of the HTTP API.
//
//     Shown::kCount, value "12"            ->  200 {"value":12,"generation":0}
//     Shown::kMembers, an ElementPage      ->  200 {"members":["eggs","milk"],"next":"cw.."}
//     Shown::kEach, one answer for each    ->  200 {"results":[{"status":200,...},...]}
//
// `next` is opaque bytes to the machine, and base64url to clients. A page of a kind that does not
// decode is a 500.

#pragma once

#include <nlohmann/json.hpp>

#include "api/answer.h"
#include "io/http/http_routes.h"

namespace meridian::io {

// Of Page::kTypes.
HttpResponse TypeResponse(const Shape& shape, api::ClientAnswer answer);
// One of the results of Shown::kEach.
nlohmann::ordered_json ResultBody(Shown shown, api::ClientAnswer answer);

}  // namespace meridian::io
