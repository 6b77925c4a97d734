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
constexpr unsigned kResp3Flag = 1;
constexpr unsigned kPublishFlag = 2;
constexpr unsigned kNoScriptWritesFlag = 4;  // It needs `merge`, and so format 6.

std::size_t VarintBytesOf(std::uint64_t number) {
  return number < 0x80 ? 1 : (static_cast<std::size_t>(std::bit_width(number)) + 6) / 7;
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

std::size_t EncodedBytesOf(const Unit& unit) {
  std::size_t bytes = EncodedBytesOf(unit.watched) + VarintBytesOf(unit.digests.size()) +
                      VarintBytesOf(unit.commands.size());
  for (const std::uint64_t digest : unit.digests) bytes += VarintBytesOf(digest);
  for (const std::vector<Bytes>& words : unit.commands) bytes += EncodedBytesOf(words);
  return bytes;
}

// The flags share a byte. The room is encoded last, and only if it is set.
struct SlotProgramReader {
  SlotProgram program;

  template <class Archive>
  void serialize(Archive& archive) {
    std::uint8_t flags = 0;
    Unit& unit = program.unit;
    archive(program.space, flags, unit.watched, unit.digests, unit.commands);
    codec::Require(flags <= (kResp3Flag | kPublishFlag | kNoScriptWritesFlag), "unknown flags");
    program.is_resp3 = (flags & kResp3Flag) != 0;
    program.may_publish = (flags & kPublishFlag) != 0;
    program.forbids_script_writes = (flags & kNoScriptWritesFlag) != 0;
    if (archive.empty()) return;
    archive(program.room);
    codec::Require(program.room != 0, "no limit takes no byte");
  }
};

}  // namespace

std::shared_ptr<Program> ProgramOf(Unit unit) {
  auto program = std::make_shared<Program>();
  program->units.push_back(std::move(unit));
  return program;
}

Bytes EncodeSlotProgram(ByteView space, const Program& program, const Unit& unit,
                        std::uint64_t room) {
  Bytes out;
  out.reserve(SizeOfSlotProgram(space, unit) + kVarintBytesMax);
  codec::Writer writer(out);
  writer.Varint(space.size());
  writer.Raw(space.data(), space.size());
  const auto flags = static_cast<std::uint8_t>(
      (program.is_resp3 ? kResp3Flag : 0U) | (program.MayPublish() ? kPublishFlag : 0U) |
      (program.forbids_script_writes ? kNoScriptWritesFlag : 0U));
  writer(flags, unit.watched, unit.digests, unit.commands);
  if (room != 0) writer(room);
  return out;
}

std::optional<SlotProgram> DecodeSlotProgram(ByteView bytes) {
  Result<SlotProgramReader> read = Decode<SlotProgramReader>(bytes);
  return read ? std::optional(std::move(read->program)) : std::nullopt;
}

// The task, the two flags and the cursor's presence take a byte each, as does a unit's flag.
std::size_t SizeOf(const Program& program) {
  std::size_t bytes = 4 + VarintBytesOf(program.units.size()) + VarintBytesOf(program.waited_ms) +
                      EncodedBytesOf(program.names) + EncodedBytesOf(program.audited_flushes) +
                      (program.cursor ? VarintBytesOf(*program.cursor) : 0) +
                      (program.has_channels.is_set ? 1 : 0);
  for (const Unit& unit : program.units) bytes += 1 + EncodedBytesOf(unit);
  return bytes;
}

std::size_t SizeOfSlotProgram(ByteView space, const Unit& unit) {
  return VarintBytesOf(space.size()) + space.size() + 1 + EncodedBytesOf(unit);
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

ProgramResult TakeResult(ClientAnswer& answer) {
  if (answer.result) return *std::move(answer.result);
  auto decoded = Decode<std::pair<std::vector<std::uint64_t>, std::vector<Bytes>>>(
      answer.values.empty() ? ByteView() : answer.values[0]);
  answer.values.clear();
  if (!decoded) return {};
  ProgramResult result{std::move(decoded->first), std::move(decoded->second)};
  const auto messages = std::ranges::partition_point(
      result.replies, [](const Bytes& one) { return !one.starts_with(kMessageMark); });
  for (auto at = messages; at != result.replies.end(); ++at)
    result.messages.push_back(at->substr(1));
  result.replies.erase(messages, result.replies.end());
  return result;
}

ProgramResult ResultIn(ClientAnswer answer) {
  return TakeResult(answer);
}

std::optional<std::size_t> RoomWantedBy(const ClientAnswer& answer) {
  if (answer.result) return answer.result->wanted_room;
  const std::optional<ByteView> rest = BehindEmptyResult(answer);
  if (!rest || rest->empty()) return std::nullopt;
  const Result<std::uint64_t> bytes = Decode<std::uint64_t>(*rest);
  return bytes ? std::optional(*bytes) : std::nullopt;
}

}  // namespace meridian::api
