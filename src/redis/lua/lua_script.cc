#include "redis/lua/lua_script.h"

#include <algorithm>
#include <cstdio>
#include <lua5.1/lua.hpp>

#include "redis/lua/lua_libraries.h"
#include "redis/lua/lua_sandbox.h"
#include "redis/lua/lua_values.h"
#include "redis/script_cache.h"

namespace meridian::redis {
namespace {

constexpr std::uint64_t kStepsOfADigest = 200;
constexpr std::size_t kCommandBytesPerStep = 8;  // This goes for its words and its reply.
constexpr std::uint64_t kStepsOfACaughtError = 1000;

Bytes WordAt(lua_State* lua, int index) {
  if (lua_type(lua, index) == LUA_TSTRING) return Bytes(TextAt(lua, index));
  char digits[32];
  std::snprintf(digits, sizeof digits, "%.17g", lua_tonumber(lua, index));
  return digits;
}

Script& ScriptOf(lua_State* lua) {
  return *static_cast<Script*>(lua_touserdata(lua, lua_upvalueindex(1)));
}

template <bool kRaises>
int CallRedis(lua_State* lua) {
  std::vector<Bytes> words;
  std::size_t bytes = 0;
  const CommandLimits& limits = LuaSandbox::LimitsOf(lua);
  const auto refuse = [lua](const char* why) {
    PushTagged(lua, "err", why);
    return kRaises ? lua_error(lua) : 1;
  };
  if (lua_gettop(lua) == 0)
    return refuse("ERR Please specify at least one argument for this redis lib call");
  words.reserve(static_cast<std::size_t>(lua_gettop(lua)));
  for (int i = 1; i <= lua_gettop(lua); ++i) {
    if (lua_isstring(lua, i) == 0)
      return refuse("ERR Lua redis lib command arguments must be strings or integers");
    bytes += words.emplace_back(WordAt(lua, i)).size();
    if (bytes > limits.word_bytes())
      return LuaSandbox::RaiseLimit(
          lua, limits.Exceeded("a command has at most " + MebibytesText(limits.word_bytes())));
  }
  const Script& script = ScriptOf(lua);
  const Bytes reply =
      LuaSandbox::RunCommand(lua, [&] { return script.call(std::move(words), script.resp); });
  LuaSandbox::Count(lua, ScriptBudget::kStepsMax / limits.script_commands() +
                             (bytes + reply.size()) / kCommandBytesPerStep);
  ByteView rest = reply;
  PushReply(lua, rest);
  return kRaises && reply[0] == '-' ? lua_error(lua) : 1;
}

int SetResp(lua_State* lua) {
  const lua_Number version = lua_gettop(lua) == 1 ? lua_tonumber(lua, 1) : 0;
  if (version != 2 && version != 3) return luaL_error(lua, "RESP version must be 2 or 3.");
  ScriptOf(lua).resp = version == 2 ? Resp::k2 : Resp::k3;
  return 0;
}

// As in Redis, pcall returns the text of a command's error, and not its table.
int CallProtected(lua_State* lua) {
  luaL_checkany(lua, 1);
  const bool has_failed = lua_pcall(lua, lua_gettop(lua) - 1, LUA_MULTRET, 0) != 0;
  if (has_failed) LuaSandbox::Count(lua, kStepsOfACaughtError);
  if (has_failed && lua_istable(lua, -1)) {
    lua_getfield(lua, -1, "err");
    lua_remove(lua, lua_type(lua, -1) == LUA_TSTRING ? -2 : -1);
  }
  luaL_checkstack(lua, 1, "too many results");
  lua_pushboolean(lua, has_failed ? 0 : 1);
  lua_insert(lua, 1);
  return lua_gettop(lua);
}

// The first word of an error is its code. A text of one word gets the general one.
int PushErrorReply(lua_State* lua) {
  ByteView text = TextAt(lua, 1);
  if (text.starts_with('-')) text.remove_prefix(1);
  return PushTagged(lua, "err", (text.find(' ') == ByteView::npos ? "ERR " : "") + Bytes(text));
}

int PushSha1(lua_State* lua) {
  if (lua_gettop(lua) != 1) return luaL_error(lua, "wrong number of arguments");
  LuaSandbox::Count(lua, kStepsOfADigest + TextAt(lua, 1).size() / 2);
  PushText(lua, Sha1Of(TextAt(lua, 1)));
  return 1;
}

int PushTrue(lua_State* lua) {
  lua_pushboolean(lua, 1);
  return 1;
}

void SetList(lua_State* lua, const char* name, std::span<const Bytes> texts) {
  lua_newtable(lua);
  for (int i = 0; const Bytes& text : texts) {
    PushText(lua, text);
    lua_rawseti(lua, -2, ++i);
  }
  lua_setglobal(lua, name);
}

void SetRedis(lua_State* lua, Script& script) {
  static constexpr luaL_Reg kFunctions[] = {
      {"call", CallRedis<true>},
      {"pcall", CallRedis<false>},
      {"error_reply", PushErrorReply},
      {"status_reply", [](lua_State* in) { return PushTagged(in, "ok", TextAt(in, 1)); }},
      {"setresp", SetResp},
      {"sha1hex", PushSha1},
      {"replicate_commands", PushTrue},  // effects are replicated in any case
      {"log", PushTrue},                 // a client does not write the node's log
  };
  lua_newtable(lua);
  for (const luaL_Reg& function : kFunctions) {
    lua_pushlightuserdata(lua, &script);
    lua_pushcclosure(lua, function.func, 1);
    lua_setfield(lua, -2, function.name);
  }
  for (int level = 0;
       const char* name : {"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"}) {
    lua_pushinteger(lua, level++);
    lua_setfield(lua, -2, name);
  }
  lua_setglobal(lua, "redis");
  lua_register(lua, "pcall", CallProtected);
}

// This is a message handler. It notes where an error was raised, and leaves the error as it is.
int NoteErrorPlace(lua_State* lua) {
  lua_Debug frame;
  for (int level = 1; level <= 2 && lua_getstack(lua, level, &frame) != 0; ++level) {
    lua_getinfo(lua, "Sl", &frame);
    *static_cast<Bytes*>(lua_touserdata(lua, lua_upvalueindex(1))) =
        Bytes(frame.source) + ':' + std::to_string(frame.currentline);
    if (ByteView(frame.what) != "C") break;
  }
  return 1;
}

// The line break stays, so that errors name the right line.
ByteView WithoutShebang(ByteView text) {
  return text.substr(text.starts_with("#!") ? text.find('\n') : 0);
}

}  // namespace

// This takes the same precautions as PushCompiled.
std::optional<Bytes> CompileErrorOf(ByteView text) {
  const ByteView source = WithoutShebang(text);
  if (source.starts_with(LUA_SIGNATURE[0])) return "ERR a script must be source text, not bytecode";
  ScriptBudget budget;
  return LuaSandbox(budget, StoppedClock).Run([&](lua_State* lua) {
    lua_gc(lua, LUA_GCSTOP, 0);
    if (luaL_loadbuffer(lua, source.data(), source.size(), "@user_script") != 0)
      luaL_error(lua, "Error compiling script (new function): %s", lua_tostring(lua, -1));
  });
}

ScriptOutcome RunScript(Script script, CpuClock clock, ScriptBudget& budget, Reply& reply) {
  LuaSandbox sandbox(budget, clock);
  Reply result(reply.resp());
  Bytes error_place;
  std::optional<Bytes> error = sandbox.Run([&](lua_State* lua) {
    SetList(lua, "KEYS", script.keys);
    SetList(lua, "ARGV", script.arguments);
    SetRedis(lua, script);
    OfferLibraries(lua);
    lua_pushlightuserdata(lua, &error_place);
    lua_pushcclosure(lua, NoteErrorPlace, 1);
    PushCompiled(lua, WithoutShebang(script.text), "@user_script");
    if (lua_pcall(lua, 0, 1, -2) != 0) lua_error(lua);
    ReplyWithTop(lua, script.resp, result);
  });
  if (error && !error_place.empty()) {
    *error += " script: " + Sha1Of(script.text) + ", on " + error_place + '.';
  }
  error ? reply.Error(*error) : reply.Append(result.bytes());
  return {sandbox.is_spent(), sandbox.limit()};
}

}  // namespace meridian::redis
