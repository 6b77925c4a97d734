#include "api/home_program.h"

#include <utility>

namespace meridian::api {
namespace {

// A result that asks for more room begins with 0.
constexpr std::uint8_t kHomeResultVersion = 1;
constexpr std::size_t kHotKeyBytesMax = 128;

}  // namespace

Transact HomeStepOf(const std::string& space, const HomeProgram& program, bool writes,
                    ByteView key) {
  Transact step;
  step.space = space;
  step.key = key.empty() ? "(no key)" : key.substr(0, kHotKeyBytesMax);
  step.program = Encode(program);
  step.writes = writes;
  step.home_use = HomeUse::kPlain;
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

}  // namespace meridian::api
