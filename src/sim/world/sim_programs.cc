#include "sim/world/sim_programs.h"

#include "base/fail_stop.h"
#include "redis/program.h"

namespace meridian::sim {
namespace {

// No Redis program begins with these bytes.
constexpr ByteView kSimProgramMark = "sim:";

api::ClientAnswer ReadAndWrite(const api::WriteIf& write, api::Transaction& data) {
  const api::OnKey& on = write;
  api::ClientAnswer answer{.values = data.Ask(api::Get{on}).values};
  if (write.condition == api::Condition::kAbsent && !answer.values.empty()) {
    answer.status = api::Status::kPreconditionFailed;
  } else if (write.value) {
    data.Ask(api::Put{on, *write.value, {}});
  } else {
    data.Ask(api::Delete{on, {}});
  }
  return answer;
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

Bytes RunSimProgram(ByteView program, Moment now, api::Transaction& data) {
  if (!program.starts_with(kSimProgramMark)) {
    return redis::ProgramInterpreter(redis::StoppedClock)(program, now, data);
  }
  program.remove_prefix(kSimProgramMark.size());
  const auto command = std::get<api::KeyCommand>(OrStop(api::DecodeCommand(program)));
  const auto* const write = api::WriteIn<api::WriteIf>(command);
  return api::EncodeAnswer(write != nullptr ? ReadAndWrite(*write, data) : data.Ask(command));
}

}  // namespace meridian::sim
