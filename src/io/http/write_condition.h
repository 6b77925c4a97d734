// The condition of a PUT or a DELETE, as HTTP has it (RFC 9110, 13.1).
//
//     If-None-Match: *      only if there is no value
//     If-Match: *           only if there is one
//     If-Match: AbX...      only if nothing was written since the answer that had this context
//     If-Match: "a", "b"    only if one of these entity tags is current (api/entity_tags.h)
//
// Not met, the request is answered with 412.

#pragma once

#include "api/command.h"
#include "io/http/written_content.h"

namespace meridian::io {

// Whether these headers are a condition that ReadCondition reads, and not one for caches.
bool HasCondition(const HttpRequest& request);

// What `content` writes to what `on` names, or its deletion, under the request's condition.
Result<api::WriteIf> ReadConditionalWrite(const HttpRequest& request, api::OnKey on,
                                          Content content);

}  // namespace meridian::io
