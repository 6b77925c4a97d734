#include "api/program.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "api/answer.h"

namespace meridian::api {
namespace {

// A result is encoded as its digests and its replies. Messages travel behind the replies, each
// after this mark, with which no reply of a step begins. A wanted room follows the empty result.
constexpr char kMessageMark = '>';
constexpr ByteView kEmptyResult("\0\0", 2);
constexpr std::size_t kVarintBytesMax = 10;

std::size_t VarintBytesOf(std::uint64_t number) {
  return (static_cast<std::size_t>(std::bit_width(number | 1U)) + 6) / 7;
}

std::size_t EncodedBytesOf(const std::vector<Bytes>& words) {
  std::size_t bytes = VarintBytesOf(words.size());
  for (const Bytes& word : words) bytes += VarintBytesOf(word.size()) + word.size();
  return bytes;
}

// Returns what follows a result without digests and replies, or nothing for any other answer.
std::optional<ByteView> BehindEmptyResult(const ClientAnswer& answer) {
  if (answer.status != Status::kOk || answer.values.empty()) return std::nullopt;
  const ByteView result = answer.values[0];
  if (!result.starts_with(kEmptyResult)) return std::nullopt;
  return result.substr(kEmptyResult.size());
}

}  // namespace

std::size_t SizeOf(const Program& program) {
  std::size_t bytes = VarintBytesOf(program.space.size()) + program.space.size() + 1 +
                      EncodedBytesOf(program.watched) + VarintBytesOf(program.digests.size()) +
                      VarintBytesOf(program.commands.size());
  for (const std::uint64_t digest : program.digests) bytes += VarintBytesOf(digest);
  for (const std::vector<Bytes>& words : program.commands) bytes += EncodedBytesOf(words);
  return bytes;
}

Bytes EncodeProgram(const Program& program, std::uint64_t room) {
  Bytes out;
  out.reserve(SizeOf(program) + kVarintBytesMax);
  EncodeTo(out, program);
  if (room != 0) EncodeTo(out, room);
  return out;
}

Bytes EncodeResult(const ProgramResult& result) {
  if (result.wanted_room) return Bytes(kEmptyResult) + Encode(*result.wanted_room);
  Bytes out;
  out.reserve(kUsualBytes + EncodedBytesOf(result.replies));
  codec::Writer writer(out);
  writer(result.digests, std::uint64_t{result.replies.size() + result.messages.size()});
  for (const Bytes& reply : result.replies) writer(reply);
  for (const Bytes& message : result.messages) writer(kMessageMark + message);
  return out;
}

ProgramResult ResultIn(ClientAnswer answer) {
  if (answer.result) return *std::move(answer.result);
  auto decoded = Decode<std::pair<std::vector<std::uint64_t>, std::vector<Bytes>>>(
      answer.values.empty() ? ByteView() : answer.values[0]);
  if (!decoded) return {};
  ProgramResult result{std::move(decoded->first), std::move(decoded->second)};
  const auto messages = std::ranges::partition_point(
      result.replies, [](const Bytes& one) { return !one.starts_with(kMessageMark); });
  for (auto at = messages; at != result.replies.end(); ++at)
    result.messages.push_back(at->substr(1));
  result.replies.erase(messages, result.replies.end());
  return result;
}

std::optional<std::size_t> RoomWantedBy(const ClientAnswer& answer) {
  if (answer.result) return answer.result->wanted_room;
  const std::optional<ByteView> rest = BehindEmptyResult(answer);
  if (!rest || rest->empty()) return std::nullopt;
  const Result<std::uint64_t> bytes = Decode<std::uint64_t>(*rest);
  return bytes ? std::optional(*bytes) : std::nullopt;
}

bool HasEmptyResult(const ClientAnswer& answer) {
  return BehindEmptyResult(answer) == ByteView();
}

}  // namespace meridian::api
