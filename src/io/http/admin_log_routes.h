// The HTTP side of the audit log.
//
//     GET /events?limit=50&before=ID   ->  GetEvents  ->  {"events": [...], "more": false}

#pragma once

#include "api/answer.h"
#include "io/http/http_routes.h"

namespace meridian::io {

Result<api::Command> ReadEventsQuery(ByteView query);
HttpResponse EventsResponse(const api::ClientAnswer& answer);

}  // namespace meridian::io
