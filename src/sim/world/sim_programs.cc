#include "sim/world/sim_programs.h"

#include "api/request_rules.h"
#include "base/fail_stop.h"
#include "redis/program.h"
#include "types/element_range.h"

namespace meridian::sim {
namespace {

// No Redis program begins with these bytes.
constexpr ByteView kSimProgramMark = "sim:";

api::ClientAnswer DoInside(const api::WriteIf& write, types::OpenKey& key) {
  api::ClientAnswer answer;
  if (const auto held = key.Find(crdt::Kind::kRegister, {})) answer.values = {Bytes(held->text())};
  if (write.condition == api::Condition::kAbsent && !answer.values.empty()) {
    answer.status = api::Status::kPreconditionFailed;
  } else {
    write.value ? key.Put(crdt::Kind::kRegister, {}, *write.value, 0) : key.Erase();
  }
  return answer;
}

api::ClientAnswer DoInside(const api::Put& put, types::OpenKey& key) {
  const crdt::Element entry = crdt::ParseElement(put.element).value();
  key.Put(entry.kind, entry.name, put.value, put.expires_in_ms);
  return {};
}

api::ClientAnswer DoInside(const api::Delete& erase, types::OpenKey& key) {
  const crdt::Element entry = crdt::ParseElement(erase.element).value();
  key.Remove(entry.kind, {&entry.name, 1});
  return {};
}

api::ClientAnswer DoInside(const api::Clear& clear, types::OpenKey& key) {
  if (!types::IsWhole(clear.kind, clear.element)) return DoInside(api::Delete{clear, {}}, key);
  key.Clear(clear.kind);
  return {};
}

api::ClientAnswer DoInside(const api::Increment& increment, types::OpenKey& key) {
  const crdt::Element counter = crdt::ParseElement(increment.element).value();
  const types::Item held = key.Find(counter.kind, counter.name).value_or(types::Item{});
  const std::int64_t sum = held.count.value_or(0).whole + increment.by;
  key.Add(counter.kind, counter.name, {increment.by, sum, increment.contributor});
  return {};
}

api::ClientAnswer DoInside(const api::Expire& expire, types::OpenKey& key) {
  const bool is_there = key.Expire(expire.kind, expire.expires_in_ms, expire.rule);
  return {.status = is_there ? api::Status::kOk : api::Status::kNotFound};
}

api::ClientAnswer DoInside(const api::OnKey&, types::OpenKey&) {
  return {.status = api::Status::kBadRequest, .message = "no workload sends this"};
}

}  // namespace

api::Transact InTransaction(const api::KeyCommand& command) {
  api::Transact transact{
      api::OnKeyOf(command), {}, Bytes(kSimProgramMark) + api::EncodeKeyCommand(command)};
  transact.element.clear();
  return transact;
}

api::ClientAnswer AnswerInside(const api::ClientAnswer& answer) {
  return answer.status == api::Status::kOk ? OrStop(api::DecodeAnswer(answer.values.at(0)))
                                           : answer;
}

api::ClientAnswer RunSimProgram(const api::Transact& step, Moment now, types::OrderedSlot& slot) {
  ByteView program = step.program;
  if (!program.starts_with(kSimProgramMark)) {
    return redis::ProgramInterpreter(redis::StoppedClock)(step, now, slot);
  }
  program.remove_prefix(kSimProgramMark.size());
  const auto command = std::get<api::KeyCommand>(OrStop(api::DecodeCommand(program)));
  types::OpenKey& key = slot.Open(api::OnKeyOf(command).key);
  const api::ClientAnswer answer =
      api::Visit([&](const auto& one) { return DoInside(one, key); }, command);
  const std::optional<types::SlotRefusal> refusal = slot.TakeRefusal();
  if (!refusal) return {.values = {api::EncodeAnswer(answer)}};
  slot.Abort();
  return {.values = {api::EncodeAnswer(api::Refused(api::Status::kBadRequest, refusal->message))}};
}

}  // namespace meridian::sim
