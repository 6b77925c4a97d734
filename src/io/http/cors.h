// What web pages may do over HTTP: those of listed origins may read and write, others may do
// neither (CORS, https://fetch.spec.whatwg.org/#http-cors-protocol).
//
//     Origin: https://app.example.com     listed: the answer says that the page may read it
//     Origin: https://other.example       not: the browser keeps the answer from the page, and
//                                         writes are refused with 403
//
// A browser asks first, with OPTIONS, unless a request looks like a form's: then it is sent at
// once, and a POST of text/plain may well be a batch. So it is the 403 that keeps foreign pages
// from writing. Also where a page seems to come from this very server: its name may have been
// pointed here (DNS rebinding). Who sends no Origin is no web page, and is not concerned.
// Without credentials, io/http/foreign_pages.h refuses reads as well.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io/http/http_routes.h"

namespace meridian::io {

// As the topology lists them: {"https://app.example.com"}; {"*"}: all.
using WebOrigins = std::vector<std::string>;

bool IsAllowedOrigin(std::string_view page, const WebOrigins& allowed);

// For requests with an Origin: the response to one that goes no further. That is a browser's
// question, or a write that the page may not do,
std::optional<HttpResponse> AnswerPage(const HttpRequest& request, const WebOrigins& allowed);
// or an action of operators, which no page may ask for.
std::optional<HttpResponse> RefuseOperation(const Shape& shape);
// Tells the browser whether the page may read the response. `page`: its origin, or empty.
void AllowReading(HttpResponse& response, std::string_view page, const WebOrigins& allowed);

}  // namespace meridian::io
