// EVAL and its kin: a script of Lua as one ordered step. Its writes are replicated, never the
// script.

#include <algorithm>

#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/lua_script.h"
#include "redis/program.h"
#include "redis/script_cache.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr ByteView kLongScript = "ERR a script has at most 128 KiB";

Bytes RunForScript(Call& call, std::vector<Bytes> words) {
  ++call.number;
  const RedisCommand* const command = FindCommand(words[0]);
  if (command != nullptr && !SuitsArity(*command, words.size())) {
    return "-ERR Wrong number of args calling Redis command from script\r\n";
  }
  if (command != nullptr && command->group == "scripting") {
    return "-ERR This Redis command is not allowed from script\r\n";
  }
  if (command != nullptr && command->use == Use::kWrites && call.command->use != Use::kWrites) {
    return "-ERR Write commands are not allowed from read-only scripts.\r\n";
  }
  return RunInside(call, std::move(words), Resp::k2);
}

void Evaluate(Call& call) {
  const std::optional<std::int64_t> keys = IntegerIn(call.words[2]);
  if (call.words[1].size() > Script::kBytesMax) return call.Fail(kLongScript);
  if (!keys) return call.Fail(kNoInteger);
  if (*keys < 0) return call.Fail("ERR Number of keys can't be negative");
  if (*keys > std::ssize(call.words) - 3)
    return call.Fail("ERR Number of keys can't be greater than number of args");
  if (call.around->scripts != nullptr) call.around->scripts->Resolve(call.words);
  if (Lower(call.words[0]).starts_with("evalsha"))
    return call.Fail("NOSCRIPT No matching script. Please use EVAL.");
  if (SendInOrder(call)) return;
  const std::span<const Bytes> rest = std::span(call.words).subspan(3);
  const auto count = static_cast<std::size_t>(*keys);
  const bool has_ended =
      RunScript({call.words[1], rest.first(count), rest.subspan(count),
                 [&](std::vector<Bytes> words) { return RunForScript(call, std::move(words)); }},
                call.around->cpu_clock, call.client->script_time, call.reply);
  if (!has_ended) call.client->refusal = kScriptStopped;
}

void AboutScripts(Call& call) {
  ScriptCache none;
  ScriptCache& scripts = call.around->scripts != nullptr ? *call.around->scripts : none;
  const Bytes what = Lower(call.words[1]);
  if (call.words.back().size() > Script::kBytesMax) return call.Fail(kLongScript);
  if (what == "load" && call.words.size() == 3) return call.reply.Text(scripts.Add(call.words[2]));
  if (what == "kill") return call.Fail("NOTBUSY No scripts in execution right now.");
  if (what == "flush") {
    scripts.Clear();
    return call.reply.Ok();
  }
  if (what != "exists")
    return call.Fail("ERR SCRIPT takes LOAD and a script, EXISTS, FLUSH or KILL");
  call.reply.Array(call.words.size() - 2);
  for (const Bytes& sha : std::span(call.words).subspan(2))
    call.reply.Integer(scripts.Has(sha) ? 1 : 0);
}

constexpr ByteView kScripted = "one step in a region, for keys of one slot; see Scripts";

constexpr RedisCommand kScriptCommands[] = {
    {"eval", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting", "Executes a Lua script.", kScripted},
    {"eval_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting", "Executes a read-only Lua script.",
     kScripted},
    {"evalsha", -3, Use::kWrites, 3, 0, 1, Evaluate, "scripting",
     "Executes a Lua script by its SHA1.", kScripted},
    {"evalsha_ro", -3, Use::kReads, 3, 0, 1, Evaluate, "scripting",
     "Executes a read-only Lua script by its SHA1.", kScripted},
    {"script", -2, Use::kConnection, 0, 0, 0, AboutScripts, "scripting",
     "A container for Lua script commands.",
     "LOAD, EXISTS and FLUSH, of the node that is asked; a script is compiled when it is run"},
};

}  // namespace

std::span<const RedisCommand> ScriptCommands() {
  return kScriptCommands;
}

}  // namespace meridian::redis
