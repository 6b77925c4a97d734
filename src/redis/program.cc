#include "redis/program.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/cluster_slot.h"
#include "redis/command_table.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kSpaceBytesMax = 256;
constexpr char kMessageMark = '>';  // No command that runs inside has such a reply.

// Redis would have done it, so the program does not expect to be left half done: all is given up.
void RefuseAll(Call& call, const std::string& why) {
  if (call.client->refusal.empty()) call.client->refusal = why + "; nothing was written";
  call.Fail(why);
}

bool MayPublish(const Call& call) {
  const std::optional<api::Grant>& grant = call.client->grant;
  return call.database.is_sequenced &&
         (!grant || api::ObjectionTo(*grant, api::Broadcast{}).empty());
}

void AnswerAtOnce(Call& call) {
  call.answers.clear();
  std::size_t bytes = 0;
  for (const api::Command& command : std::exchange(call.asked, {})) {
    call.answers.push_back(call.transaction->Ask(std::get<api::KeyCommand>(command)));
    for (const Bytes& value : call.answers.back().values) bytes += value.size();
    if (bytes > 2 * api::Transact::kBytesMax)
      return RefuseAll(call, "ERR this reads more than 16 MiB at once");
  }
  for (const api::ClientAnswer& answer : call.answers) {
    if (const std::string why = ErrorOf(answer, *call.command); !why.empty())
      return RefuseAll(call, why);
  }
  call.Resume();
}

Bytes RunProgram(ByteView bytes, Moment now, api::Transaction& data, CpuClock clock) {
  Result<Program> program = Decode<Program>(bytes);
  ProgramResult result;
  if (!program || program->space.size() > kSpaceBytesMax) return Encode(result);
  for (const Bytes& key : program->watched) result.digests.push_back(data.DigestOf(key));
  if (result.digests != program->digests) {
    data.Abort();
    return Encode(result);
  }
  Client nobody;
  nobody.may_publish = program->may_publish;
  const Surroundings nothing{.cpu_clock = clock};
  Call outer{nullptr, {}, {program->space, 0}, &nobody, &nothing, now, Reply(), &data};
  std::size_t replied = 0;
  for (std::vector<Bytes>& words : program->commands) {
    ++outer.number;
    result.replies.push_back(
        RunInside(outer, std::move(words), program->is_resp3 ? Resp::k3 : Resp::k2));
    replied += result.replies.back().size();
    if (replied > 2 * api::Transact::kBytesMax) return Encode(result);  // which the node refuses
  }
  data.Spend(nobody.script_budget.time());
  for (const Bytes& message : nobody.held_messages)
    result.replies.push_back(kMessageMark + message);
  // It has only read, so it does not wait at global_quorum. An empty step is there to wait.
  if (!nobody.has_run_write && !program->commands.empty()) data.Abort();
  if (nobody.refusal.empty()) return Encode(result);
  data.Abort();
  outer.Fail(nobody.refusal);
  result.replies.assign(program->commands.size(), outer.reply.bytes());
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

Bytes RunInside(const Call& outer, std::vector<Bytes> words, Resp resp) {
  if (words.empty()) words.emplace_back();
  Call call = outer.Inner(std::move(words));
  call.reply = Reply(resp);
  if (const std::string why = ObjectionToWords(call.command, call.words); !why.empty()) {
    call.command == nullptr ? RefuseAll(call, why) : call.Fail(why);
  } else if (!MayRunInside(*call.command)) {
    RefuseAll(call, "ERR This Redis command is not allowed from script");
  } else {
    call.client->has_run_write |= IsWriteCommand(*call.command);
    call.command->run(call);
  }
  while (call.then) AnswerAtOnce(call);
  return call.reply.Take();
}

api::Interpreter ProgramInterpreter(CpuClock clock) {
  return [clock](ByteView program, Moment now, api::Transaction& data) {
    return RunProgram(program, now, data, clock);
  };
}

api::Transact TransactOf(const Call& call, Program program) {
  program.is_resp3 = call.reply.resp() == Resp::k3;
  for (const std::vector<Bytes>& words : program.commands) {
    program.may_publish |= FindCommand(words[0])->Has(kScript) && MayPublish(call);
  }
  return TransactOf(call.database.space, std::move(program));
}

api::Transact TransactOf(const std::string& space, Program program) {
  program.space = space;
  std::set<ByteView> keys(program.watched.begin(), program.watched.end());
  bool writes = false;
  for (const std::vector<Bytes>& words : program.commands) {
    const RedisCommand& command = *FindCommand(words[0]);
    for (const ByteView key : KeysOf(command, words)) keys.insert(key);
    writes |= command.use == Use::kWrites;
  }
  if (keys.empty()) keys.insert("script");  // it has to run somewhere
  api::OnKey first{space, Bytes(*keys.begin())};
  first.options.timeout_ms = 5000;  // it may have to wait for many others of its slot
  return {std::move(first), std::vector<Bytes>(std::next(keys.begin()), keys.end()),
          Encode(program), writes};
}

ProgramResult ResultIn(const api::ClientAnswer& answer) {
  auto result = Decode<ProgramResult>(answer.values.empty() ? ByteView() : answer.values[0]);
  if (!result) return {};
  const auto is_reply = [](const Bytes& one) { return !one.starts_with(kMessageMark); };
  const auto messages = std::ranges::partition_point(result->replies, is_reply);
  for (auto at = messages; at != result->replies.end(); ++at)
    result->messages.push_back(at->substr(1));
  result->replies.erase(messages, result->replies.end());
  return std::move(*result);
}

void PublishAll(Call& call, std::vector<Bytes> messages, Call::Then then) {
  if (messages.empty()) return then(call);
  api::Broadcast first{std::move(messages.front())};
  messages.erase(messages.begin());
  const bool took_failures = std::exchange(call.takes_failures, true);
  call.Ask({std::move(first)}, [took_failures, messages = std::move(messages),
                                then = std::move(then)](Call& told) mutable {
    told.takes_failures = took_failures;
    PublishAll(told, std::move(messages), std::move(then));
  });
}

api::ClientAnswer DamagedResult() {
  return {.status = api::Status::kBadRequest, .message = "the node's answer is damaged"};
}

bool IsOneSlot(const std::vector<ByteView>& keys) {
  return std::ranges::all_of(keys, [&](ByteView key) { return SlotOf(key) == SlotOf(keys[0]); });
}

// Where there are sequencers, only a command that was too large for one comes here with one slot.
bool SendInOrderIfOneSlot(Call& call) {
  return !call.database.is_sequenced && IsOneSlot(KeysOf(*call.command, call.words)) &&
         SendInOrder(call);
}

bool SendInOrder(Call& call) {
  if (call.transaction != nullptr) return false;
  if (!IsOneSlot(KeysOf(*call.command, call.words))) {
    call.Fail(kCrossSlot);
    return true;
  }
  call.Ask({TransactOf(call, {.commands = {call.words}})}, [](Call& done) {
    ProgramResult result = ResultIn(done.answers[0]);
    if (result.replies.size() != 1) return done.FailWith(DamagedResult());
    done.reply.Append(result.replies[0]);
    PublishAll(done, std::move(result.messages), [](Call&) {});
  });
  return true;
}

}  // namespace meridian::redis
