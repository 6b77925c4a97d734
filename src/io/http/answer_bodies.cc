#include "io/http/answer_bodies.h"

#include "base/base64url.h"
#include "base/utf8.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

}  // namespace

HttpResponse JsonResponse(http::status status, const OrderedJson& body) {
  HttpResponse response(status, 11);
  response.set(http::field::content_type, "application/json");
  response.set(http::field::cache_control, "no-store");
  if (status == http::status::service_unavailable) response.set(http::field::retry_after, "1");
  // Messages may quote what a client sent, UTF-8 or not.
  response.body() = body.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
  response.prepare_payload();
  return response;
}

OrderedJson ErrorBody(std::string_view code, std::string_view message) {
  return {{"error", code}, {"message", message}};
}

OrderedJson ValueBody(Bytes value) {
  if (Utf8Prefix(value) == value.size()) return {{"value", std::move(value)}};
  return {{"value", ToBase64(value)}, {"encoding", "base64"}};
}

OrderedJson RefusalBody(const api::ClientAnswer& answer, std::string_view nothing) {
  std::string message = answer.message;
  if (message.empty()) {
    message = answer.status == api::Status::kNotFound ? nothing : "the node gave no reason";
  }
  OrderedJson body = ErrorBody(api::CodeOf(answer.status), message);
  if (answer.maybe) body["maybe"] = true;
  // A region that does not hold the namespace names those that do (api/region_rules.h).
  if (answer.status == api::Status::kBadRequest && !answer.values.empty()) {
    body["regions"] = answer.values;
  }
  return body;
}

http::status HttpStatus(const api::ClientAnswer& answer) {
  return http::int_to_status(static_cast<unsigned>(api::HttpStatusOf(answer.status)));
}

OrderedJson NameBody(Bytes name) {
  if (Utf8Prefix(name) == name.size()) return OrderedJson(std::move(name));
  return ValueBody(std::move(name));
}

OrderedJson VersionsBody(std::vector<Bytes> values, const Bytes& context,
                         std::uint64_t expires_in_ms) {
  OrderedJson body = OrderedJson::object();
  if (values.size() == 1) {
    body = ValueBody(std::move(values[0]));
  } else if (!values.empty()) {
    OrderedJson versions = OrderedJson::array();
    for (Bytes& value : values) versions.push_back(ValueBody(std::move(value)));
    body["versions"] = std::move(versions);
  }
  if (!context.empty()) body["context"] = context;
  AddExpiry(body, expires_in_ms);
  return body;
}

std::uint64_t SecondsLeft(std::uint64_t expires_in_ms) {
  return expires_in_ms / 1000 + (expires_in_ms % 1000 == 0 ? 0 : 1);
}

void AddExpiry(OrderedJson& body, std::uint64_t expires_in_ms) {
  if (expires_in_ms != 0) body["expires_in"] = SecondsLeft(expires_in_ms);
}

}  // namespace meridian::io
