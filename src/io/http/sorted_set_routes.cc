#include "io/http/sorted_set_routes.h"

#include <cmath>
#include <utility>

#include "api/perhaps_done.h"
#include "api/typed_steps.h"
#include "base/double_text.h"
#include "io/http/json_body.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

Route StepRoute(Shown shown, api::Transact step) {
  const Shape shape{.page = Page::kTypes, .write = step.writes, .shown = shown};
  return {api::KeyCommand(api::WriteCommand(std::move(step))), shape};
}

// Returns the text of the body's only member, which is a number.
Result<Bytes> ReadScoreMember(const HttpRequest& request, const std::string& name) {
  if (name == "by" && request.body().empty()) return Bytes("1");
  const std::string example = "the body must be JSON, such as {\"" + name + "\": 2.5}";
  const Result<nlohmann::json> body = ReadObject(request.body(), example);
  if (!body) return body.failure();
  if (const auto known = RefuseUnknown(*body, {name}); !known) return known.failure();
  const nlohmann::json number =
      body->value(name, name == "by" ? nlohmann::json(1) : nlohmann::json());
  if (number.is_number()) return ShortestText(number.get<double>());
  if (number == "inf" || number == "-inf") return number.get<Bytes>();
  return Bad(example);
}

HttpResponse StepRefusal(api::Status status, std::string message) {
  const api::ClientAnswer refusal{.status = status, .message = std::move(message)};
  return JsonResponse(HttpStatus(refusal), RefusalBody(refusal));
}

HttpResponse ResponseTo(api::StepFailure failure) {
  if (failure.cause == api::StepFailure::Cause::kRefused)
    return StepRefusal(api::Status::kBadRequest, std::move(failure.message));
  if (failure.cause == api::StepFailure::Cause::kWrongType) {
    return StepRefusal(api::Status::kConflict,
                       "this key holds another type; a sorted set needs a key of its own");
  }
  return JsonResponse(http::status::internal_server_error,
                      ErrorBody("internal", "the node's answer makes no sense"));
}

HttpResponse RankingResponse(api::StepResult<api::RankedMembers> result) {
  auto* const ranked = std::get_if<api::RankedMembers>(&result);
  if (ranked == nullptr) return ResponseTo(std::get<api::StepFailure>(result));
  OrderedJson members = OrderedJson::array();
  for (auto& [name, score] : ranked->members) {
    members.push_back({{"member", NameBody(std::move(name))}, {"score", ScoreBody(score)}});
  }
  OrderedJson body = {{"members", std::move(members)}, {"size", ranked->size}};
  if (ranked->ttl_ms != 0) AddExpiry(body, ranked->ttl_ms);
  return JsonResponse(http::status::ok, body);
}

HttpResponse StandingResponse(const api::StepResult<api::Standing>& result, bool has_ranks) {
  const auto* const standing = std::get_if<api::Standing>(&result);
  if (standing == nullptr) return ResponseTo(std::get<api::StepFailure>(result));
  if (!standing->score)
    return StepRefusal(api::Status::kNotFound, "this is no member of the sorted set");
  OrderedJson body = {{"score", ScoreBody(*standing->score)}};
  if (has_ranks) body.update({{"rank", standing->rank}, {"reverse_rank", standing->reverse_rank}});
  return JsonResponse(http::status::ok, body);
}

HttpResponse RemovalResponse(const api::StepResult<std::int64_t>& result) {
  const auto* const removed = std::get_if<std::int64_t>(&result);
  return removed == nullptr ? ResponseTo(std::get<api::StepFailure>(result))
                            : JsonResponse(http::status::ok, {{"removed", *removed}});
}

}  // namespace

Result<Route> RouteRanking(const Parameters& parameters, const api::OnKey& on) {
  const auto limit =
      ParseNumber("limit", parameters.InQuery("limit").value_or("1000"), api::kPageMax);
  if (!limit) return limit.failure();
  const std::string offset = parameters.InQuery("offset").value_or("0");
  const Result<std::uint32_t> skipped =
      offset == "0" ? 0U : ParseNumber("offset", offset, UINT32_MAX);
  if (!skipped) return skipped.failure();
  const std::string reverse = parameters.InQuery("reverse").value_or("false");
  if (reverse != "true" && reverse != "false") return Bad("reverse must be true or false");
  const std::string min = parameters.InQuery("min").value_or("-inf");
  const std::string max = parameters.InQuery("max").value_or("inf");
  if (!DoubleIn(min) || !DoubleIn(max)) return Bad("min and max must be numbers");
  return StepRoute(Shown::kRanking,
                   api::ReadRankingStep(on, {min, max, reverse == "true", *skipped, *limit}));
}

Result<Route> RouteScore(const HttpRequest& request, const api::OnKey& on, const Bytes& member) {
  const http::verb method = request.method();
  if (method == http::verb::delete_)
    return StepRoute(Shown::kUnranked, api::RemoveScoreStep(on, member));
  if (IsRead(method)) return StepRoute(Shown::kScore, api::ReadScoreStep(on, member));
  const bool sets = method == http::verb::put;
  const Result<Bytes> number = ReadScoreMember(request, sets ? "score" : "by");
  if (!number) return number.failure();
  return StepRoute(Shown::kScore, sets ? api::SetScoreStep(on, member, *number)
                                       : api::AddToScoreStep(on, member, *number));
}

OrderedJson ScoreBody(double score) {
  if (std::isinf(score)) return score < 0 ? "-inf" : "inf";
  static constexpr double kExactMax = 0x1p53;
  const bool is_whole = score == std::trunc(score) && std::abs(score) <= kExactMax;
  return is_whole ? OrderedJson(static_cast<std::int64_t>(score)) : OrderedJson(score);
}

HttpResponse SortedSetResponse(const Shape& shape, api::ClientAnswer answer) {
  if (answer.status != api::Status::kOk) {
    // Nodes treat a step that only reads as a write.
    if (!shape.write && std::exchange(answer.maybe, false)) {
      answer.message = std::string(api::CauseIn(answer.message)) + "; try again";
    }
    return JsonResponse(HttpStatus(answer), RefusalBody(answer));
  }
  if (shape.shown == Shown::kRanking) return RankingResponse(api::RankedMembersIn(answer));
  if (shape.shown == Shown::kUnranked) return RemovalResponse(api::NumberOfStep(answer));
  return StandingResponse(api::StandingIn(answer, shape.write), !shape.write);
}

}  // namespace meridian::io
