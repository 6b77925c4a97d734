// HTTP requests about sorted sets, and their answers. Each is one step (api/typed_steps.h).
//
//     POST /zset/board/ada  {"by": 5}           adds 5 to the score of ada
//     GET /zset/board?reverse=true&limit=10     reads the ten highest members

#pragma once

#include "io/http/answer_bodies.h"
#include "io/http/request_parameters.h"

namespace meridian::io {

// Failures are kInvalidArgument.
Result<Route> RouteRanking(const Parameters& parameters, const api::OnKey& on);
Result<Route> RouteScore(const HttpRequest& request, const api::OnKey& on, const Bytes& member);

// JSON has no infinities, so those are the strings "inf" and "-inf".
OrderedJson ScoreBody(double score);

// Requires a shape that one of the routes above has made.
HttpResponse SortedSetResponse(const Shape& shape, api::ClientAnswer answer);

}  // namespace meridian::io
