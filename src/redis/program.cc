#include "redis/program.h"

#include <algorithm>
#include <utility>

#include "base/count_text.h"
#include "redis/command_table.h"
#include "redis/commands/script_commands.h"
#include "redis/home_program.h"
#include "redis/keyspace_events.h"
#include "redis/subscriptions.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSpaceBytesMax = 256;

void DeleteSliceOfKey(Words words, Slot& slot, Reply& reply) {
  const std::int64_t rows = std::clamp<std::int64_t>(IntegerIn(words[4]).value_or(1), 1, INT32_MAX);
  reply.Text(slot.Open(words[1]).EraseSlice(words[2], words[3], static_cast<std::size_t>(rows)));
}

const RedisCommand* FindCommandOfStep(ByteView name) {
  static constexpr RedisCommand kSlice{kDeleteSlice,
                                       5,
                                       Use::kWrites,
                                       1,
                                       1,
                                       1,
                                       DeleteSliceOfKey,
                                       "generic",
                                       "Deletes a part of a key."};
  return name == kDeleteSlice ? &kSlice : FindCommand(name);
}

// Redis would have done it, so the program does not expect to be left half done: all is given up.
void RefuseAll(ProgramRun& run, const std::string& why, Reply& reply) {
  if (run.refusal.empty()) run.refusal = why + "; nothing was written";
  reply.Fail(why);
}

// A command without keys, such as TIME, is answered as for a client of whom nothing is known.
void RunWithoutKeys(const ProgramRun& run, const RedisCommand& command, Words words, Reply& reply) {
  Client nobody;
  const Surroundings nothing;
  Call call{&command, {words.begin(), words.end()}, {}, &nobody, &nothing, run.now, reply};
  command.run.start(call);
  reply = std::move(call.reply);
}

// Without its value a key seems absent, and the command would have its other types fetched too.
bool HasFirstReads(types::OrderedSlot& slot, const RedisCommand* command, Words words) {
  if (command == nullptr || !command->Has(kReadsValues) || !SuitsArity(*command, words.size())) {
    return true;
  }
  bool has_all = true;
  ForEachKey(*command, words, [&](ByteView key) { has_all = slot.LoadValue(key); });
  return has_all;
}

ProgramResult RunUnit(const Unit& unit, bool is_resp3, std::uint64_t room, ProgramRun& run) {
  types::OrderedSlot& slot = run.slot;
  ProgramResult result;
  for (const Bytes& key : unit.watched) result.digests.push_back(slot.DigestOf(key));
  if (result.digests != unit.digests) {
    slot.Abort();
    return result;
  }
  // An empty result would say that the program was not understood.
  if (room != 0 && unit.commands.empty() && unit.watched.empty()) return {.wanted_room = 0};
  const Resp resp = is_resp3 ? Resp::k3 : Resp::k2;
  const Bytes no_name;
  std::size_t replied = 0;
  result.replies.reserve(unit.commands.size());
  for (const std::vector<Bytes>& given : unit.commands) {
    const Words words = given.empty() ? Words(&no_name, 1) : Words(given);
    const RedisCommand* const command = FindCommandOfStep(words[0]);
    if (!HasFirstReads(slot, command, words)) continue;
    result.replies.push_back(RunInside(run, command, words, resp));
    replied += result.replies.back().size();
    if (replied > slot.limits().reply_bytes()) return result;  // which the node refuses
  }
  slot.Spend(run.script_budget.time());
  result.messages = std::move(run.held_messages);
  for (const Bytes& message : result.messages) replied += message.size();
  if (room != 0 && replied > room && run.refusal.empty()) {
    slot.Abort();
    return {.wanted_room = replied};
  }
  // It has only read, so it does not wait at global_quorum. An empty step is there to wait.
  if (!run.has_run_write && !unit.commands.empty()) slot.Abort();
  if (run.refusal.empty()) return result;
  slot.Abort();
  Reply refused;
  refused.Error(run.refusal);
  result.replies.assign(unit.commands.size(), refused.bytes());
  result.messages.clear();
  return result;
}

}  // namespace

std::string ErrorOfRefusal(types::SlotRefusal refusal, const RedisCommand& command) {
  using Cause = types::SlotRefusal::Cause;
  const api::Status status = refusal.cause == Cause::kForbidden     ? api::Status::kForbidden
                             : refusal.cause == Cause::kUnavailable ? api::Status::kUnavailable
                                                                    : api::Status::kBadRequest;
  return ErrorOf({.status = status, .message = std::move(refusal.message)}, command);
}

Bytes HoldMessage(ProgramRun& run, const RedisCommand& command, Words words) {
  if (!run.may_publish)
    return "ERR publishing from a script needs a token that may write to its database";
  run.held_bytes += words[1].size() + words[2].size();
  const CommandLimits& limits = run.slot.limits();
  if (run.held_messages.size() >= limits.messages() || run.held_bytes > limits.message_bytes()) {
    return limits.Exceeded("ERR a transaction publishes at most " + FormatCount(limits.messages()) +
                           " messages, of " + MebibytesText(limits.message_bytes()) + " together");
  }
  const Topic topic = command.Has(kShardChannel) ? Topic::kShard : Topic::kChannel;
  run.held_messages.push_back(Encode(Question{Question::Kind::kTell, topic, {words[1], words[2]}}));
  return {};
}

bool MayRunInside(const RedisCommand& command, bool is_in_home) {
  if (command.use == Use::kAllKeys || command.Has(kSelects))
    return is_in_home && command.run.handle != nullptr;
  const bool has_keys = command.use == Use::kReads || command.use == Use::kWrites;
  return command.Has(kRunsInside) || (has_keys && command.multi_role == MultiRole::kQueued);
}

bool IsWriteCommand(const RedisCommand& command) {
  return command.use == Use::kWrites && !command.Has(kScript);
}

Bytes RunInside(ProgramRun& run, const RedisCommand* command, Words words, Resp resp) {
  Reply reply(resp);
  types::HomeSlot* const home = run.slot.home();
  if (const std::string why = ObjectionToWords(command, words); !why.empty()) {
    command == nullptr ? RefuseAll(run, why, reply) : reply.Error(why);
  } else if (command->Has(kNeedsHome) && home == nullptr) {
    RefuseAll(run, NeedsHomeError(*command), reply);
  } else if (!MayRunInside(*command, home != nullptr)) {
    RefuseAll(run, "ERR This Redis command is not allowed from script", reply);
  } else if (command->use == Use::kAllKeys && home != nullptr && home->SeesPartOfDatabase()) {
    RefuseAll(run, Bytes(kAllKeysOfSeveral), reply);
  } else if (command->Has(kScript)) {
    RunScriptCommand(run, *command, words, reply);
  } else if (command->run.handle == nullptr) {
    RunWithoutKeys(run, *command, words, reply);
  } else {
    run.has_run_write |= IsWriteCommand(*command);
    command->run.handle(words, run.slot, reply);
    if (home != nullptr) NoteKeyspaceEvents(*home, command);
    if (std::optional<types::SlotRefusal> refusal = run.slot.TakeRefusal())
      RefuseAll(run, ErrorOfRefusal(*std::move(refusal), *command), reply);
  }
  return reply.Take();
}

api::Interpreter ProgramInterpreter(CpuClock clock) {
  return [clock](const api::Transact& step, Moment now, types::OrderedSlot& slot) {
    if (slot.home() != nullptr) return RunHomeProgram(step, now, clock, *slot.home());
    if (step.unit != nullptr) {
      ProgramRun run{slot, now, clock, step.commands->MayPublish(),
                     step.commands->forbids_script_writes};
      return api::ClientAnswer{.result =
                                   RunUnit(*step.unit, step.commands->is_resp3, step.room, run)};
    }
    const std::optional<api::SlotProgram> sent = api::DecodeSlotProgram(step.program);
    if (!sent || sent->space.size() > kSpaceBytesMax)
      return api::ClientAnswer{.result = ProgramResult{}};
    ProgramRun run{slot, now, clock, sent->may_publish, sent->forbids_script_writes};
    return api::ClientAnswer{.result = RunUnit(sent->unit, sent->is_resp3, sent->room, run)};
  };
}

// The step names its lowest key first, and then the others in their order.
bool FillStep(api::Transact& step, const std::string& space, std::shared_ptr<const Program> program,
              std::size_t place) {
  const Unit& unit = program->units[place];
  std::optional<ByteView> lowest;
  std::vector<ByteView> others;
  const auto add = [&](ByteView key) {
    if (lowest && key != lowest) others.push_back(std::max(key, *lowest));
    lowest = std::min(key, lowest.value_or(key));
  };
  std::ranges::for_each(unit.watched, add);
  bool has_script = false;
  step.writes = false;
  for (const std::vector<Bytes>& words : unit.commands) {
    const RedisCommand& command = *FindCommandOfStep(words[0]);
    ForEachKey(command, words, add);
    step.writes |= command.use == Use::kWrites;
    has_script |= command.Has(kScript);
  }
  if (!others.empty()) {
    others = types::Distinct(std::move(others));
    others.resize(std::min<std::size_t>(others.size(), api::kPageMax));  // They are only a hint.
    step.more_keys.assign(others.begin(), others.end());
  }
  step.space = space;
  step.key.append(lowest.value_or("script"));  // A script without keys has to run somewhere.
  step.options.timeout_ms = api::kStepTimeoutMs;
  step.Carry(std::move(program), place);
  return has_script;
}

api::Transact TransactOf(const std::string& space, Unit unit) {
  api::Transact step;
  FillStep(step, space, api::ProgramOf(std::move(unit)), 0);
  return step;
}

api::ClientAnswer DamagedResult() {
  return {.status = api::Status::kBadRequest, .message = "the node's answer is damaged"};
}

}  // namespace meridian::redis
