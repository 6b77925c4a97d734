#include "api/program.h"

#include <algorithm>
#include <utility>

namespace meridian::api {
namespace {

constexpr ByteView kEmptyResult("\0\0", 2);

// Returns what follows a result without digests and replies, or nothing for any other answer.
std::optional<ByteView> BehindEmptyResult(const ClientAnswer& answer) {
  if (answer.status != Status::kOk || answer.values.empty()) return std::nullopt;
  const ByteView result = answer.values[0];
  if (!result.starts_with(kEmptyResult)) return std::nullopt;
  return result.substr(kEmptyResult.size());
}

}  // namespace

ProgramResult ResultIn(const ClientAnswer& answer) {
  auto result = Decode<ProgramResult>(answer.values.empty() ? ByteView() : answer.values[0]);
  if (!result) return {};
  const auto messages = std::ranges::partition_point(result->replies, [](const Bytes& one) {
    return !one.starts_with(ProgramResult::kMessageMark);
  });
  for (auto at = messages; at != result->replies.end(); ++at)
    result->messages.push_back(at->substr(1));
  result->replies.erase(messages, result->replies.end());
  return std::move(*result);
}

Bytes ResultWantingRoom(std::size_t reply_bytes) {
  return Bytes(kEmptyResult) + Encode(std::uint64_t{reply_bytes});
}

std::optional<std::size_t> RoomWantedBy(const ClientAnswer& answer) {
  const std::optional<ByteView> rest = BehindEmptyResult(answer);
  if (!rest || rest->empty()) return std::nullopt;
  const Result<std::uint64_t> bytes = Decode<std::uint64_t>(*rest);
  return bytes ? std::optional(*bytes) : std::nullopt;
}

bool HasEmptyResult(const ClientAnswer& answer) {
  return BehindEmptyResult(answer) == ByteView();
}

}  // namespace meridian::api
