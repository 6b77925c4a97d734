#include "io/http/unsupported_headers.h"

#include <array>
#include <boost/beast/core/string.hpp>

#include "io/http/http_answers.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;
using boost::beast::iequals;

struct UnsupportedHeader {
  std::string_view name;
  std::string_view reason;
};

constexpr std::string_view kConditional =
    "this request cannot be made conditional. A GET, PUT or DELETE of a value or a field can, with "
    "If-None-Match or If-Match";
constexpr std::string_view kWhole = "values are read and written as a whole";
constexpr std::string_view kChecksum = "checksums of bodies are not verified";
constexpr std::string_view kMethod = "send the request with that method itself";

constexpr std::array<UnsupportedHeader, 14> kUnsupported = {{
    {"If-Match", kConditional},
    {"If-None-Match", kConditional},
    {"If-Unmodified-Since", kConditional},
    {"If", kConditional},  // WebDAV
    {"Range", kWhole},
    {"Content-Range", kWhole},
    {"Content-MD5", kChecksum},
    {"Content-Digest", kChecksum},
    {"Repr-Digest", kChecksum},
    {"Digest", kChecksum},
    {"Idempotency-Key", "a write that is repeated is a second write. Repeat it with its context"},
    {"X-HTTP-Method-Override", kMethod},
    {"X-HTTP-Method", kMethod},
    {"X-Method-Override", kMethod},
}};

// Each may be sent once: of two values one would be left out.
constexpr std::array<std::string_view, 9> kSentOnce = {
    "Content-Type",       "R",           "W", "Consistency", "Sloppy", "Timeout-Ms", "TTL",
    "X-Meridian-Session", kContextHeader};

// A cache asks whether what it keeps still stands; the answer with the value is always right.
bool IsCacheValidation(const HttpRequest& request, std::string_view name, std::string_view value) {
  const bool read = request.method() == http::verb::get || request.method() == http::verb::head;
  return read && name == "If-None-Match" && value != "*";
}

bool IsKnown(std::string_view name) {
  return iequals(name, kContextHeader) || iequals(name, "X-Meridian-Session");
}

HttpResponse NotImplemented(std::string_view name, std::string_view reason) {
  return ErrorResponse(http::status::not_implemented, "not_implemented",
                       std::string(name) + " is not offered: " + std::string(reason));
}

HttpResponse BadHeader(std::string message) {
  return ErrorResponse(http::status::bad_request, "bad_request", message);
}

HttpResponse UnsupportedEncoding(std::string_view coding) {
  HttpResponse response =
      ErrorResponse(http::status::unsupported_media_type, "unsupported_media_type",
                    "Content-Encoding " + std::string(coding) +
                        " is not offered: send the body as it is, without compression");
  response.set(http::field::accept_encoding, "identity");
  return response;
}

}  // namespace

std::optional<HttpResponse> RefuseHeaders(const HttpRequest& request, bool takes_conditions) {
  for (const UnsupportedHeader& header : kUnsupported) {
    const auto found = request.find(header.name);
    if (found == request.end() || IsCacheValidation(request, header.name, found->value())) continue;
    if (takes_conditions && (header.name == "If-Match" || header.name == "If-None-Match")) continue;
    return NotImplemented(header.name, header.reason);
  }
  for (const std::string_view name : kSentOnce) {
    if (request.count(name) > 1) return BadHeader(std::string(name) + " was sent twice: send one");
  }
  for (const auto& field : request) {
    const std::string_view name = field.name_string();
    if (field.name() == http::field::content_encoding && !iequals(field.value(), "identity")) {
      return UnsupportedEncoding(field.value());
    }
    if (iequals(name.substr(0, 11), "X-Meridian-") && !IsKnown(name)) {
      return BadHeader("unknown header " + std::string(name) + ": there is " +
                       std::string(kContextHeader));
    }
  }
  return std::nullopt;
}

std::optional<HttpResponse> RefuseTransfer(const http::fields& headers) {
  const auto coding = headers.find(http::field::transfer_encoding);
  if (coding != headers.end() && !iequals(coding->value(), "chunked")) {
    return NotImplemented("Transfer-Encoding " + std::string(coding->value()),
                          "the only one is chunked");
  }
  const auto expect = headers.find(http::field::expect);
  if (expect != headers.end() && !iequals(expect->value(), "100-continue")) {
    return ErrorResponse(http::status::expectation_failed, "expectation_failed",
                         "the only expectation that can be met is 100-continue");
  }
  return std::nullopt;
}

}  // namespace meridian::io
