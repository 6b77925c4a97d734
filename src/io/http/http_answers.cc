#include "io/http/http_answers.h"

#include <nlohmann/json.hpp>

#include "api/perhaps_done.h"
#include "io/http/answer_bodies.h"
#include "io/http/conditional_read.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

HttpResponse InternalError(std::string_view message) {
  return ErrorResponse(http::status::internal_server_error, "internal", message);
}

HttpResponse RawResponse(Bytes value) {
  return PageResponse("application/octet-stream", std::move(value));
}

}  // namespace

HttpResponse ErrorResponse(http::status status, std::string_view code, std::string_view message) {
  return JsonResponse(status, ErrorBody(code, message));
}

HttpResponse BusyResponse(std::string_view message) {
  return ErrorResponse(http::status::service_unavailable, "overloaded", message);
}

HttpResponse PageResponse(std::string_view content_type, std::string body) {
  HttpResponse response(http::status::ok, 11);
  response.set(http::field::content_type, {content_type.data(), content_type.size()});
  response.set(http::field::cache_control, "no-store");
  response.body() = std::move(body);
  response.prepare_payload();
  return response;
}

HttpResponse UntaggedResponse(const Shape& shape, api::ClientAnswer answer) {
  const std::string& context = answer.context;
  const bool in_header = shape.context_header && context.size() <= kHeaderContextMax;
  const bool raw = shape.raw && (in_header || context.empty());
  const bool get = !shape.write;
  if (get && answer.status == api::Status::kOk && answer.values.size() != 1) {
    return InternalError("the node answered a get without exactly one value");
  }

  HttpResponse response;
  if (raw && answer.status == api::Status::kOk) {
    response = RawResponse(get ? std::move(answer.values[0]) : Bytes());
  } else {
    const bool good = answer.status == api::Status::kOk || answer.status == api::Status::kSiblings;
    OrderedJson body = good ? VersionsBody(get ? std::move(answer.values) : std::vector<Bytes>(),
                                           context, answer.expires_in_ms)
                            : RefusalBody(answer);
    if (!good && !context.empty()) body["context"] = context;
    response = JsonResponse(HttpStatus(answer), body);
  }
  if (in_header && !context.empty()) {
    response.set({kContextHeader.data(), kContextHeader.size()}, context);
  }
  if (shape.context_header && answer.expires_in_ms != 0) {
    response.set("TTL", std::to_string(SecondsLeft(answer.expires_in_ms)));
  }
  return response;
}

HttpResponse KeyResponse(const Shape& shape, api::ClientAnswer answer) {
  // A GET need not return what a PUT sent, so writes get no ETag (RFC 9110, 9.3.4).
  if (shape.write) return UntaggedResponse(shape, std::move(answer));
  const Bytes context = answer.context;
  return WithValidator(UntaggedResponse(shape, std::move(answer)), shape, context);
}

HttpResponse ReadyResponse(const api::ClientAnswer& answer) {
  if (answer.status != api::Status::kOk) return RefusalResponse(answer);
  return JsonResponse(http::status::ok, {{"status", "ready"}});
}

HttpResponse StatusResponse(const api::ClientAnswer& answer, const std::string& process) {
  if (answer.status != api::Status::kOk) return RefusalResponse(answer);
  if (answer.values.size() != 1) return InternalError("the node gave no status");
  OrderedJson status = OrderedJson::parse(answer.values[0], nullptr, /*allow_exceptions=*/false);
  if (!status.is_object()) return InternalError("the node's status is not a JSON object");
  const OrderedJson added = OrderedJson::parse(process.empty() ? "{}" : process, nullptr, false);
  if (!added.is_object()) return InternalError("the process metrics are not a JSON object");
  status.update(added);
  return JsonResponse(http::status::ok, status);
}

HttpResponse RefusalResponse(const api::ClientAnswer& answer) {
  return JsonResponse(HttpStatus(answer), RefusalBody(answer));
}

HttpResponse NoAnswerResponse(const Shape& shape) {
  api::ClientAnswer answer;
  answer.status = api::Status::kTimeout;
  answer.message = "the node did not answer in time: try again";
  if (shape.write) api::MarkPerhapsDone(answer);
  return RefusalResponse(answer);
}

}  // namespace meridian::io
