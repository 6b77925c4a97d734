#include "redis/lua_script.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <lua5.1/lua.hpp>

#include "redis/lua_sandbox.h"
#include "redis/script_cache.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr int kNestingMax = 64;
constexpr std::size_t kScriptWordsBytesMax = 8 << 20;  // of a command, and of the result

void PushText(lua_State* lua, ByteView text) {
  lua_pushlstring(lua, text.data(), text.size());
}

int PushTagged(lua_State* lua, const char* tag, ByteView text) {
  lua_newtable(lua);
  PushText(lua, text);
  lua_setfield(lua, -2, tag);
  return 1;
}

// Takes the first reply off `rest`.
void PushReply(lua_State* lua, ByteView& rest) {
  const char kind = rest.at(0);
  const ByteView line = rest.substr(1, rest.find('\r') - 1);
  rest.remove_prefix(line.size() + 3);
  const std::int64_t number = IntegerIn(line).value_or(0);
  if (kind == '+' || kind == '-') return void(PushTagged(lua, kind == '+' ? "ok" : "err", line));
  if (kind == ':') return lua_pushnumber(lua, static_cast<lua_Number>(number));
  if (number < 0) return lua_pushboolean(lua, 0);
  if (kind == '$') {
    PushText(lua, rest.substr(0, static_cast<std::size_t>(number)));
    return rest.remove_prefix(static_cast<std::size_t>(number) + 2);
  }
  lua_newtable(lua);
  for (int i = 1; i <= number; ++i) {
    PushReply(lua, rest);
    lua_rawseti(lua, -2, i);
  }
}

Bytes WordAt(lua_State* lua, int index) {
  if (lua_type(lua, index) == LUA_TSTRING) return Bytes(TextAt(lua, index));
  if (lua_type(lua, index) != LUA_TNUMBER)
    luaL_error(lua, "Lua redis lib command arguments must be strings or integers");
  char digits[32];
  std::snprintf(digits, sizeof digits, "%.17g", lua_tonumber(lua, index));
  return digits;
}

template <bool kRaises>
int CallRedis(lua_State* lua) {
  std::vector<Bytes> words;
  std::size_t bytes = 0;
  for (int i = 1; i <= std::max(lua_gettop(lua), 1); ++i) {
    bytes += words.emplace_back(WordAt(lua, i)).size();
    if (bytes > kScriptWordsBytesMax) return luaL_error(lua, "a command has at most 8 MiB");
  }
  const Bytes reply =
      static_cast<Script*>(lua_touserdata(lua, lua_upvalueindex(1)))->call(std::move(words));
  ByteView rest = reply;
  PushReply(lua, rest);
  return kRaises && reply[0] == '-' ? lua_error(lua) : 1;
}

int PushSha1(lua_State* lua) {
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
      {"error_reply", [](lua_State* in) { return PushTagged(in, "err", TextAt(in, 1)); }},
      {"status_reply", [](lua_State* in) { return PushTagged(in, "ok", TextAt(in, 1)); }},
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
  lua_setglobal(lua, "redis");
}

// Of the table on top, as one line.
std::optional<Bytes> TagOnTop(lua_State* lua, const char* tag) {
  lua_pushstring(lua, tag);
  lua_rawget(lua, -2);
  std::optional<Bytes> text;
  if (lua_type(lua, -1) == LUA_TSTRING) text = TextAt(lua, -1);
  lua_pop(lua, 1);
  if (text)
    std::ranges::replace_if(
        *text, [](char c) { return c == '\r' || c == '\n'; }, ' ');
  return text;
}

int EntriesOnTop(lua_State* lua) {
  for (int entries = 0;; ++entries) {
    lua_rawgeti(lua, -1, entries + 1);
    const bool ends = lua_isnil(lua, -1);
    lua_pop(lua, 1);
    if (ends) return entries;
  }
}

void ReplyWithTop(lua_State* lua, Reply& reply, int depth) {
  if (depth > kNestingMax || reply.bytes().size() > kScriptWordsBytesMax)
    luaL_error(lua, "the result is too deep or too large");
  luaL_checkstack(lua, 2, "the result");
  if (lua_type(lua, -1) == LUA_TSTRING) return reply.Text(TextAt(lua, -1));
  if (lua_type(lua, -1) == LUA_TNUMBER) {
    const double number = lua_tonumber(lua, -1);
    return reply.Integer(std::abs(number) < 0x1p63 ? static_cast<std::int64_t>(number) : INT64_MIN);
  }
  if (lua_isboolean(lua, -1) && lua_toboolean(lua, -1) != 0) return reply.Integer(1);
  if (!lua_istable(lua, -1)) return reply.Null();
  if (const auto error = TagOnTop(lua, "err")) return reply.Error(*error);
  if (const auto status = TagOnTop(lua, "ok")) return reply.Simple(*status);
  const int entries = EntriesOnTop(lua);
  reply.Array(static_cast<std::size_t>(entries));
  for (int i = 1; i <= entries; ++i) {
    lua_rawgeti(lua, -1, i);
    ReplyWithTop(lua, reply, depth + 1);
    lua_pop(lua, 1);
  }
}

// Compiled code could do anything. The parser must not meet the collector (CVE-2025-49844).
void Compile(lua_State* lua, ByteView text) {
  if (text.starts_with(LUA_SIGNATURE[0])) luaL_error(lua, "a script is text");
  lua_gc(lua, LUA_GCSTOP, 0);
  if (luaL_loadbuffer(lua, text.data(), text.size(), "@user_script") != 0) {
    luaL_error(lua, "Error compiling script: %s", lua_tostring(lua, -1));
  }
  lua_gc(lua, LUA_GCRESTART, 0);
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

}  // namespace

bool RunScript(Script script, CpuClock clock, Duration& time, Reply& reply) {
  LuaSandbox sandbox(time, clock);
  Reply result(reply.resp());
  Bytes error_place;
  std::optional<Bytes> error = sandbox.Run([&](lua_State* lua) {
    SetList(lua, "KEYS", script.keys);
    SetList(lua, "ARGV", script.arguments);
    SetRedis(lua, script);
    lua_pushlightuserdata(lua, &error_place);
    lua_pushcclosure(lua, NoteErrorPlace, 1);
    Compile(lua, script.text);
    if (lua_pcall(lua, 0, 1, -2) != 0) lua_error(lua);
    ReplyWithTop(lua, result, 0);
  });
  time = sandbox.left();
  if (error && !error_place.empty()) {
    *error += " script: " + Sha1Of(script.text) + ", on " + error_place + '.';
  }
  error ? reply.Error(*error) : reply.Append(result.bytes());
  return !sandbox.is_spent();
}

}  // namespace meridian::redis
