#include "io/http/sorted_set_routes.h"

#include <cmath>
#include <utility>

#include "api/perhaps_done.h"
#include "base/double_text.h"
#include "io/http/json_body.h"
#include "io/redis/ordered_step.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

Route StepRoute(Shown shown, const api::OnKey& on, std::vector<redis::CommandWords> commands) {
  api::Transact step = redis::OrderedStepOf(on, std::move(commands));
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

// The replies are those to ZRANGE, ZCARD and PTTL.
OrderedJson RankingBody(std::vector<redis::ParsedReply> replies) {
  OrderedJson members = OrderedJson::array();
  std::vector<redis::ParsedReply>& pairs = replies[0].list;
  for (std::size_t i = 0; i + 1 < pairs.size(); i += 2) {
    members.push_back(
        {{"member", NameBody(std::move(pairs[i].text))}, {"score", ScoreBody(pairs[i + 1].text)}});
  }
  OrderedJson body = {{"members", std::move(members)}, {"size", replies[1].number}};
  if (replies[2].number > 0) AddExpiry(body, static_cast<std::uint64_t>(replies[2].number));
  return body;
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
  const bool is_reversed = reverse == "true";
  return StepRoute(Shown::kRanking, on,
                   {{is_reversed ? "zrevrangebyscore" : "zrangebyscore", on.key,
                     is_reversed ? max : min, is_reversed ? min : max, "withscores", "limit",
                     std::to_string(*skipped), std::to_string(*limit)},
                    {"zcard", on.key},
                    {"pttl", on.key}});
}

Result<Route> RouteScore(const HttpRequest& request, const api::OnKey& on, const Bytes& member) {
  const http::verb method = request.method();
  if (method == http::verb::delete_)
    return StepRoute(Shown::kUnranked, on, {{"zrem", on.key, member}});
  std::vector<redis::CommandWords> commands;
  if (!IsRead(method)) {
    const bool sets = method == http::verb::put;
    const Result<Bytes> number = ReadScoreMember(request, sets ? "score" : "by");
    if (!number) return number.failure();
    commands.push_back({sets ? "zadd" : "zincrby", on.key, *number, member});
  } else {
    commands.push_back({"zrank", on.key, member});
    commands.push_back({"zrevrank", on.key, member});
  }
  commands.push_back({"zscore", on.key, member});
  return StepRoute(Shown::kScore, on, std::move(commands));
}

OrderedJson ScoreBody(ByteView score) {
  const double number = DoubleIn(score).value_or(0);
  if (std::isinf(number)) return number < 0 ? "-inf" : "inf";
  static constexpr double kExactMax = 0x1p53;
  const bool is_whole = number == std::trunc(number) && std::abs(number) <= kExactMax;
  return is_whole ? OrderedJson(static_cast<std::int64_t>(number)) : OrderedJson(number);
}

HttpResponse SortedSetResponse(const Shape& shape, api::ClientAnswer answer) {
  if (answer.status != api::Status::kOk) {
    // Nodes treat a step that only reads as a write.
    if (!shape.write && std::exchange(answer.maybe, false)) {
      answer.message = std::string(api::CauseIn(answer.message)) + "; try again";
    }
    return JsonResponse(HttpStatus(answer), RefusalBody(answer));
  }
  std::optional<std::vector<redis::ParsedReply>> replies = redis::RepliesOfStep(answer);
  const std::size_t expected = shape.shown == Shown::kUnranked ? 1 : shape.write ? 2 : 3;
  if (!replies || replies->size() != expected) {
    return JsonResponse(http::status::internal_server_error,
                        ErrorBody("internal", "the node's answer makes no sense"));
  }
  for (const redis::ParsedReply& reply : *replies) {
    if (reply.text.starts_with("WRONGTYPE") && reply.IsError()) {
      return StepRefusal(api::Status::kConflict,
                         "this key holds another type; a sorted set needs a key of its own");
    }
    if (reply.IsError())
      return StepRefusal(api::Status::kBadRequest, reply.text.substr(reply.text.find(' ') + 1));
  }
  if (shape.shown == Shown::kRanking)
    return JsonResponse(http::status::ok, RankingBody(*std::move(replies)));
  if (shape.shown == Shown::kUnranked)
    return JsonResponse(http::status::ok, {{"removed", replies->front().number}});
  if (replies->back().kind != redis::ParsedReply::Kind::kText) {
    return StepRefusal(api::Status::kNotFound, "this is no member of the sorted set");
  }
  OrderedJson body = {{"score", ScoreBody(replies->back().text)}};
  if (!shape.write)
    body.update({{"rank", (*replies)[0].number}, {"reverse_rank", (*replies)[1].number}});
  return JsonResponse(http::status::ok, body);
}

}  // namespace meridian::io
