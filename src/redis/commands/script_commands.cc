#include "redis/commands/script_commands.h"

#include <algorithm>
#include <array>

#include "redis/client_rights.h"
#include "redis/command_description.h"
#include "redis/command_table.h"
#include "redis/jobs/steps.h"
#include "redis/lua/lua_script.h"
#include "redis/merge_refusals.h"
#include "redis/resp_parser.h"
#include "redis/script_cache.h"
#include "redis/text.h"
#include "types/home/home_slot.h"

namespace meridian::redis {
namespace {

constexpr ByteView kLongScript = "ERR a script has at most 128 KiB";
constexpr ByteView kNotInScripts = "ERR This Redis command is not allowed from script";
// Only the first has an effect.
constexpr std::array<ByteView, 5> kShebangFlags = {"no-writes", "allow-oom", "allow-stale",
                                                   "no-cluster", "allow-cross-slot-keys"};

// What the first line of a script declares, as in "#!lua flags=no-writes".
struct Shebang {
  bool is_present = false;
  bool forbids_writes = false;
  Bytes error{};
};

Shebang ShebangOf(ByteView script) {
  if (!script.starts_with("#!")) return {};
  const auto refuse = [](Bytes why) { return Shebang{.error = "ERR " + std::move(why)}; };
  const std::size_t end = script.find('\n');
  const auto words = SplitWords(script.substr(0, end));
  if (end == ByteView::npos || !words) return refuse("Invalid script shebang");
  if (words->front() != "#!lua")
    return refuse("Unexpected engine in script shebang: " + words->front());
  Shebang shebang{.is_present = true};
  for (const Bytes& option : std::span(*words).subspan(1)) {
    if (!option.starts_with("flags=")) return refuse("Unknown lua shebang option: " + option);
    for (std::size_t at = option.find('=') + 1; at < option.size();) {
      const Bytes flag = option.substr(at, option.find(',', at) - at);
      if (std::ranges::count(kShebangFlags, flag) == 0)
        return refuse("Unexpected flag in script shebang: " + flag);
      shebang.forbids_writes |= flag == "no-writes";
      at += flag.size() + 1;
    }
  }
  return shebang;
}

Bytes ErrorReply(ByteView error) {
  Reply reply;
  reply.Error(error);
  return reply.Take();
}

// Runs the commands of one script.
class ScriptCalls {
 public:
  ScriptCalls(ProgramRun& run, bool may_write) : run_(&run), may_write_(may_write) {}

  Bytes Run(Words words, Resp resp) {
    const RedisCommand* const command = FindCommand(words[0]);
    if (command == nullptr) return Refuse(ObjectionToWords(command, words));
    if (!SuitsArity(*command, words.size()))
      return ErrorReply("ERR Wrong number of args calling Redis command from script");
    if (command->Has(kScript)) return ErrorReply(kNotInScripts);
    const bool is_in_home = run_->slot.home() != nullptr;
    const bool flushes = is_in_home && command->Has(kDeletesAllKeys);
    if ((command->use == Use::kWrites || flushes) && !may_write_)
      return ErrorReply("ERR Write commands are not allowed from read-only scripts.");
    if (command->use == Use::kWrites && run_->forbids_script_writes)
      return RefuseForGood(StrictMergeError("a script that writes"));
    if (command->Has(kPublishes)) return Publish(*command, words);
    if (command->Has(kNeedsHome) && !is_in_home) return Refuse(NeedsHomeError(*command));
    if (!MayRunInside(*command, is_in_home)) return Refuse(kNotInScripts);
    bool are_near = true;
    ForEachKey(*command, words, [&](ByteView key) { are_near &= run_->slot.Contains(key); });
    if (!are_near)
      return Refuse("ERR " + Bytes(types::kOtherSlot) + ". They must also lie in one namespace");
    return RunInside(*run_, command, words, resp);
  }

  // A script may catch the refusal of something that Redis would have done. If it fails with that
  // instead, it did not expect to be left half done, so none of its writes count.
  void OnResult(const Bytes& reply, ByteView limit) const {
    if (!reply.starts_with('-') || !run_->refusal.empty()) return;
    const auto failed_with = [&](ByteView why) {
      return !why.empty() && reply.find(why) != Bytes::npos;
    };
    if (failed_with(refusal_)) {
      run_->refusal = refusal_ + "; nothing was written";
    } else if (failed_with(limit)) {
      run_->refusal = OverLimit("ERR " + Bytes(limit) + "; nothing was written");
    }
  }

 private:
  Bytes Refuse(ByteView why) {
    Bytes reply = ErrorReply(why);
    refusal_ = reply.substr(1, reply.size() - ByteView("-\r\n").size());
    return reply;
  }

  // A script that caught this error might go on as if it had written.
  Bytes RefuseForGood(const Bytes& why) {
    if (run_->refusal.empty()) run_->refusal = why + "; nothing was written";
    return ErrorReply(why);
  }

  // The message leaves after the commit, so its receivers cannot be counted. Scripts stop
  // publishing when they are told of none, so they are told of one.
  Bytes Publish(const RedisCommand& command, Words words) {
    const Bytes why = HoldMessage(*run_, command, words);
    return why.empty() ? ":1\r\n" : Refuse(why);
  }

  ProgramRun* run_;
  bool may_write_;
  Bytes refusal_;  // This is the last one.
};

ByteView ObjectionToScriptWords(Words words) {
  const std::optional<std::int64_t> keys = IntegerIn(words[2]);
  if (words[1].size() > Script::kBytesMax) return kLongScript;
  if (!keys) return kNoInteger;
  if (*keys < 0) return "ERR Number of keys can't be negative";
  if (*keys > std::ssize(words) - 3)
    return "ERR Number of keys can't be greater than number of args";
  return {};
}

// A script that is still named by its SHA-1 is unknown.
Bytes ObjectionToScript(const RedisCommand& command, const Shebang& shebang) {
  if (command.Has(kByDigest)) return "NOSCRIPT No matching script. Please use EVAL.";
  if (command.use != Use::kWrites && shebang.is_present && !shebang.forbids_writes)
    return "ERR Can not execute a script with write flag using *_ro command.";
  return shebang.error;
}

void Evaluate(Call& call) {
  if (const ByteView why = ObjectionToScriptWords(call.words); !why.empty()) return call.Fail(why);
  if (call.around->scripts != nullptr)
    call.around->scripts->Resolve(call.words, IsReadOnly(*call.client));
  const Bytes why = ObjectionToScript(*FindCommand(call.words[0]), ShebangOf(call.words[1]));
  why.empty() ? RunAsOneStep(call) : call.Fail(why);
}

void LoadScript(Call& call, ScriptCache& scripts) {
  if (call.words.size() != 3)
    return call.Fail("ERR wrong number of arguments for 'script|load' command");
  const Bytes& script = call.words[2];
  if (const Bytes why = ShebangOf(script).error; !why.empty()) return call.Fail(why);
  if (!scripts.Has(Sha1Of(script))) {
    if (const std::optional<Bytes> why = CompileErrorOf(script)) return call.Fail(*why);
  }
  call.reply.Text(scripts.Add(script, IsReadOnly(*call.client)));
}

// MONITOR shows only the digest of most scripts. The text may be of any client.
void ShowScript(Call& call, ScriptCache& scripts) {
  if (call.words.size() != 3)
    return call.Fail("ERR wrong number of arguments for 'script|show' command");
  if (!IsAdminOfAll(*call.client, *call.around)) return call.Fail(kNeedsAdminOfAll);
  std::vector<Bytes> words = {"evalsha", call.words[2]};
  scripts.Resolve(words);
  if (FindCommand(words[0])->Has(kByDigest)) return call.Fail("NOSCRIPT No matching script.");
  call.reply.Text(words[1]);
}

void AboutScripts(Call& call) {
  if (AsksForHelp(call.words)) return ReplyWithSubcommands(*call.command, call.reply);
  ScriptCache none;
  ScriptCache& scripts = call.around->scripts != nullptr ? *call.around->scripts : none;
  const Bytes what = Lower(call.words[1]);
  if (call.words.back().size() > Script::kBytesMax) return call.Fail(kLongScript);
  if (what == "load") return LoadScript(call, scripts);
  if (what == "show") return ShowScript(call, scripts);
  if (what == "debug") {
    const bool is_off = call.words.size() == 3 && IsWord(call.words[2], "no");
    return is_off ? call.reply.Ok()
                  : call.Fail("ERR SCRIPT DEBUG takes only NO: there is no debugger");
  }
  if (what == "kill") return call.Fail("NOTBUSY No scripts in execution right now.");
  if (what == "flush") {
    if (IsReadOnly(*call.client)) return call.Fail("NOPERM SCRIPT FLUSH needs the write role");
    scripts.Clear();
    return call.reply.Ok();
  }
  if (what != "exists")
    return call.Fail("ERR unknown subcommand '" + call.words[1] + "'. Try SCRIPT HELP.");
  call.reply.Array(call.words.size() - 2);
  for (const Bytes& sha : std::span(call.words).subspan(2))
    call.reply.Integer(scripts.Has(sha) ? 1 : 0);
}

constexpr ByteView kScripted = "see Scripts";

constexpr RedisCommand kScriptCommands[] = {
    {"eval", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting", "Executes a Lua script.", kScripted,
     kScript | kUnsequenced},
    {"eval_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting", "Executes a read-only Lua script.",
     kScripted, kScript | kUnsequenced},
    {"evalsha", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting",
     "Executes a Lua script by its SHA1.", kScripted, kScript | kByDigest | kUnsequenced},
    {"evalsha_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting",
     "Executes a read-only Lua script by its SHA1.", kScripted, kScript | kByDigest | kUnsequenced},
    {"script", -2, Use::kConnection, 0, 0, 0, AboutScripts, "scripting",
     "A container for Lua script commands.",
     "each node has its own scripts; KILL finds none running; DEBUG takes only NO; SHOW is as in "
     "Valkey, for admins",
     kScript},
};

}  // namespace

void RunScriptCommand(ProgramRun& run, const RedisCommand& command, Words words, Reply& reply) {
  if (const ByteView why = ObjectionToScriptWords(words); !why.empty()) return reply.Error(why);
  const Shebang shebang = ShebangOf(words[1]);
  if (const Bytes why = ObjectionToScript(command, shebang); !why.empty()) return reply.Error(why);
  const Words keys = words.subspan(3, static_cast<std::size_t>(IntegerIn(words[2]).value_or(0)));
  ScriptCalls calls(run, command.use == Use::kWrites && !shebang.forbids_writes);
  const auto call = [&](const std::vector<Bytes>& called, Resp resp) {
    return calls.Run(called, resp);
  };
  types::HomeSlot* const home = run.slot.home();
  types::HomeDatabase* const callers = home != nullptr ? &home->database() : nullptr;
  run.script_budget.earlier_steps = run.script_budget.steps;
  const ScriptOutcome outcome = RunScript({words[1], keys, words.subspan(3 + keys.size()), call},
                                          run.cpu_clock, run.script_budget, reply);
  if (home != nullptr) home->Select(*callers);  // A script selects only for itself.
  calls.OnResult(reply.bytes(), outcome.limit);
  if (outcome.was_stopped) run.refusal = run.script_budget.WhyStopped();
}

std::span<const RedisCommand> ScriptCommands() {
  return kScriptCommands;
}

}  // namespace meridian::redis
