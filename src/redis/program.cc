#include "redis/program.h"

#include <algorithm>
#include <utility>

#include "redis/command_table.h"
#include "redis/script_commands.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSpaceBytesMax = 256;
// With these a program's room can be appended without moving its values.
constexpr std::size_t kBytesBesideWords = 16;
constexpr std::size_t kBytesOfALength = 4;

// Redis would have done it, so the program does not expect to be left half done: all is given up.
void RefuseAll(ProgramRun& run, const std::string& why, Reply& reply) {
  if (run.refusal.empty()) run.refusal = why + "; nothing was written";
  reply.Fail(why);
}

std::string ErrorOfRefusal(types::SlotRefusal refusal, const RedisCommand& command) {
  using Cause = types::SlotRefusal::Cause;
  const api::Status status = refusal.cause == Cause::kForbidden     ? api::Status::kForbidden
                             : refusal.cause == Cause::kUnavailable ? api::Status::kUnavailable
                                                                    : api::Status::kBadRequest;
  return ErrorOf({.status = status, .message = std::move(refusal.message)}, command);
}

// A command without keys, such as TIME, is answered as for a client of whom nothing is known.
void RunWithoutKeys(const ProgramRun& run, const RedisCommand& command, Words words, Reply& reply) {
  Client nobody;
  const Surroundings nothing;
  Call call{&command, {words.begin(), words.end()}, {}, &nobody, &nothing, run.now, reply};
  command.run.start(call);
  reply = std::move(call.reply);
}

Bytes RunProgram(ByteView bytes, Moment now, types::OrderedSlot& slot, CpuClock clock) {
  Result<Program> program = Decode<Program>(bytes);
  ProgramResult result;
  if (!program || program->space.size() > kSpaceBytesMax) return Encode(result);
  for (const Bytes& key : program->watched) result.digests.push_back(slot.DigestOf(key));
  if (result.digests != program->digests) {
    slot.Abort();
    return Encode(result);
  }
  if (program->room != 0 && program->commands.empty() && program->watched.empty()) {
    return api::ResultWantingRoom(0);  // An empty result would say that it was not understood.
  }
  ProgramRun run{slot, now, clock, program->may_publish};
  const Resp resp = program->is_resp3 ? Resp::k3 : Resp::k2;
  std::size_t replied = 0;
  for (std::vector<Bytes>& words : program->commands) {
    if (words.empty()) words.emplace_back();
    result.replies.push_back(RunInside(run, FindCommand(words[0]), words, resp));
    replied += result.replies.back().size();
    if (replied > 2 * api::Transact::kBytesMax) return Encode(result);  // which the node refuses
  }
  slot.Spend(run.script_budget.time());
  for (const Bytes& message : run.held_messages)
    result.replies.push_back(ProgramResult::kMessageMark + message);
  for (const Bytes& message : run.held_messages) replied += message.size();
  if (program->room != 0 && replied > program->room && run.refusal.empty()) {
    slot.Abort();
    return api::ResultWantingRoom(replied);
  }
  // It has only read, so it does not wait at global_quorum. An empty step is there to wait.
  if (!run.has_run_write && !program->commands.empty()) slot.Abort();
  if (run.refusal.empty()) return Encode(result);
  slot.Abort();
  Reply refused;
  refused.Error(run.refusal);
  result.replies.assign(program->commands.size(), refused.bytes());
  return Encode(result);
}

}  // namespace

bool MayRunInside(const RedisCommand& command) {
  const bool has_keys = command.use == Use::kReads || command.use == Use::kWrites;
  return command.Has(kRunsInside) || (has_keys && command.multi_role == MultiRole::kQueued);
}

bool IsWriteCommand(const RedisCommand& command) {
  return command.use == Use::kWrites && !command.Has(kScript);
}

Bytes RunInside(ProgramRun& run, const RedisCommand* command, Words words, Resp resp) {
  Reply reply(resp);
  if (const std::string why = ObjectionToWords(command, words); !why.empty()) {
    command == nullptr ? RefuseAll(run, why, reply) : reply.Error(why);
  } else if (!MayRunInside(*command)) {
    RefuseAll(run, "ERR This Redis command is not allowed from script", reply);
  } else if (command->Has(kScript)) {
    RunScriptCommand(run, *command, words, reply);
  } else if (command->run.handle == nullptr) {
    RunWithoutKeys(run, *command, words, reply);
  } else {
    run.has_run_write |= IsWriteCommand(*command);
    command->run.handle(words, run.slot, reply);
    if (std::optional<types::SlotRefusal> refusal = run.slot.TakeRefusal())
      RefuseAll(run, ErrorOfRefusal(*std::move(refusal), *command), reply);
  }
  return reply.Take();
}

types::Interpreter ProgramInterpreter(CpuClock clock) {
  return [clock](ByteView program, Moment now, types::OrderedSlot& slot) {
    return RunProgram(program, now, slot, clock);
  };
}

// The step names its lowest key first, and then the others in their order.
api::Transact TransactOf(const Program& program) {
  std::optional<ByteView> lowest;
  std::vector<ByteView> others;
  const auto add = [&](ByteView key) {
    if (lowest && key != lowest) others.push_back(std::max(key, *lowest));
    lowest = std::min(key, lowest.value_or(key));
  };
  std::ranges::for_each(program.watched, add);
  bool writes = false;
  std::size_t bytes = kBytesBesideWords;
  for (const std::vector<Bytes>& words : program.commands) {
    const RedisCommand& command = *FindCommand(words[0]);
    ForEachKey(command, words, add);
    writes |= command.use == Use::kWrites;
    for (const Bytes& word : words) bytes += word.size() + kBytesOfALength;
  }
  others = types::Distinct(std::move(others));
  api::OnKey first{program.space, Bytes(lowest.value_or("script"))};  // it has to run somewhere
  first.options.timeout_ms = api::kStepTimeoutMs;
  Bytes encoded;
  encoded.reserve(bytes + program.space.size());
  EncodeTo(encoded, program);
  return {std::move(first), std::vector<Bytes>(others.begin(), others.end()), std::move(encoded),
          writes};
}

api::Transact TransactOf(const std::string& space, Program program) {
  program.space = space;
  return TransactOf(program);
}

api::ClientAnswer DamagedResult() {
  return {.status = api::Status::kBadRequest, .message = "the node's answer is damaged"};
}

}  // namespace meridian::redis
