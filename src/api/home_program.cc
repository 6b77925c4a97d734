#include "api/home_program.h"

#include <utility>

namespace meridian::api {
namespace {

// A result that asks for more room begins with 0.
constexpr std::uint8_t kHomeResultVersion = 1;
constexpr std::size_t kHotKeyBytesMax = 128;

}  // namespace

Transact HomeStepOf(const std::string& space, Program program, bool writes, ByteView key) {
  Transact step;
  step.space = space;
  step.key = key.empty() ? "(no key)" : key.substr(0, kHotKeyBytesMax);
  step.writes = writes;
  step.home_use = HomeUse::kPlain;
  step.Carry(std::make_shared<const Program>(std::move(program)));
  return step;
}

Bytes EncodeHomeResult(const HomeResult& result) {
  return EncodeVersioned(kHomeResultVersion, result);
}

ClientAnswer HomeAnswerOf(Bytes result, const HomeNote& note) {
  ClientAnswer answer;
  answer.values.reserve(2);
  answer.values.push_back(std::move(result));
  answer.values.push_back(Encode(note));
  return answer;
}

HomeNote HomeNoteIn(const ClientAnswer& answer) {
  if (answer.status != Status::kOk || answer.values.size() != 2) return {};
  const Result<HomeNote> note = Decode<HomeNote>(answer.values[1]);
  return note ? *note : HomeNote{};
}

std::optional<HomeResult> HomeResultIn(const ClientAnswer& answer) {
  if (answer.status != Status::kOk || answer.values.size() != 2) return std::nullopt;
  Result<HomeResult> result = DecodeVersioned<HomeResult>(kHomeResultVersion, answer.values[0]);
  return result ? std::optional(std::move(*result)) : std::nullopt;
}

void MarkWoken(ClientAnswer& answer) {
  HomeNote note = HomeNoteIn(answer);
  note.is_woken = true;
  if (answer.values.size() == 2) answer.values[1] = Encode(note);
}

void MarkHome(ClientAnswer& answer, RegionId home, Bytes log_end) {
  HomeNote note = HomeNoteIn(answer);
  note.home = home;
  note.log_end = std::move(log_end);
  if (answer.values.size() == 2) answer.values[1] = Encode(note);
}

ClientAnswer HomeRedirect(RegionId home, std::string why) {
  return {.status = Status::kUnavailable, .values = {Encode(home)}, .message = std::move(why)};
}

std::optional<RegionId> HomeRedirectIn(const ClientAnswer& answer) {
  if (answer.status != Status::kUnavailable || answer.values.size() != 1) return std::nullopt;
  const Result<RegionId> home = Decode<RegionId>(answer.values[0]);
  return home ? std::optional(*home) : std::nullopt;
}

}  // namespace meridian::api
