#include "api/answer.h"

#include <charconv>

#include "base/codec.h"
#include "base/peer_clock.h"

namespace meridian::api {
namespace {

constexpr std::uint8_t kAnswerVersion = 4;  // 1 had no expiry, 2 no session, 3 no generation

}  // namespace

ClientAnswer AnswerWithClock(Instant clock) {
  ClientAnswer answer;
  answer.values = {std::to_string(PeerClock::Told(clock))};
  return answer;
}

std::optional<Instant> ClockIn(const ClientAnswer& answer) {
  if (answer.status != Status::kOk || answer.values.size() != 1) return std::nullopt;
  const Bytes& text = answer.values.front();
  const char* const end = text.data() + text.size();
  std::uint64_t micros = 0;
  const auto parsed = std::from_chars(text.data(), end, micros);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return PeerClock::Heard(micros);
}

std::size_t SizeOf(const ClientAnswer& answer) {
  std::size_t bytes = answer.context.size() + answer.session.size() + answer.message.size();
  const auto add = [&](const std::vector<Bytes>& texts) {
    for (const Bytes& text : texts) bytes += 1 + text.size();
  };
  add(answer.values);
  if (!answer.result) return bytes;
  add(answer.result->replies);
  add(answer.result->messages);
  return bytes + sizeof(std::uint64_t) * answer.result->digests.size();
}

// With room for all, a large value need not move while the fields behind it are encoded.
Bytes EncodeAnswer(const ClientAnswer& answer) {
  Bytes out;
  out.reserve(kUsualBytes + SizeOf(answer));
  out.push_back(static_cast<char>(kAnswerVersion));
  EncodeTo(out, answer);
  return out;
}

Result<ClientAnswer> DecodeAnswer(ByteView bytes) {
  Result<ClientAnswer> answer = DecodeVersioned<ClientAnswer>(kAnswerVersion, bytes);
  if (answer && answer->status > Status::kGone) {
    return Fail(ErrorCode::kCorrupt, "unknown status");
  }
  return answer;
}

Status StatusIn(ByteView encoded) {
  const bool is_answer = encoded.size() >= 2;  // a version, and what is asked for
  return is_answer ? static_cast<Status>(encoded[1]) : Status::kUnavailable;
}

std::string_view CodeOf(Status status) {
  switch (status) {
    case Status::kOk: return "ok";
    case Status::kSiblings: return "siblings";
    case Status::kNotFound: return "not_found";
    case Status::kBadRequest: return "bad_request";
    case Status::kTooLarge: return "too_large";
    case Status::kOverloaded: return "overloaded";
    case Status::kUnavailable: return "unavailable";
    case Status::kTimeout: return "timeout";
    case Status::kConflict: return "conflict";
    case Status::kForbidden: return "forbidden";
    case Status::kNotYet: return "not_yet";
    case Status::kPreconditionFailed: return "precondition_failed";
    case Status::kGone: return "gone";
  }
  return "unknown";
}

int HttpStatusOf(Status status) {
  switch (status) {
    case Status::kOk: return 200;
    case Status::kSiblings: return 300;
    case Status::kNotFound: return 404;
    case Status::kBadRequest: return 400;
    case Status::kTooLarge: return 413;
    case Status::kOverloaded:
    case Status::kUnavailable: return 503;
    case Status::kTimeout: return 504;
    case Status::kConflict: return 409;
    case Status::kForbidden: return 403;
    case Status::kNotYet: return 409;
    case Status::kPreconditionFailed: return 412;
    case Status::kGone: return 410;
  }
  return 500;
}

}  // namespace meridian::api
