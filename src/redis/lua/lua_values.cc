#include "redis/lua/lua_values.h"

#include <algorithm>
#include <cmath>
#include <lua5.1/lua.hpp>
#include <optional>

#include "base/double_text.h"
#include "redis/lua/lua_sandbox.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

constexpr int kNestingMax = 64;

void PushMapOrSet(lua_State* lua, bool is_map, std::int64_t entries, ByteView& rest) {
  lua_newtable(lua);
  lua_newtable(lua);
  for (; entries > 0; --entries) {
    PushReply(lua, rest);
    is_map ? PushReply(lua, rest) : lua_pushboolean(lua, 1);
    lua_rawset(lua, -3);
  }
  lua_setfield(lua, -2, is_map ? "map" : "set");
}

// Pushes that field of the table on top if it has this type, and otherwise nothing.
bool PushFieldOfTop(lua_State* lua, const char* tag, int type) {
  lua_pushstring(lua, tag);
  lua_rawget(lua, -2);
  if (lua_type(lua, -1) == type) return true;
  lua_pop(lua, 1);
  return false;
}

// Returns that field of the table on top, as one line.
std::optional<Bytes> TagOnTop(lua_State* lua, const char* tag) {
  if (!PushFieldOfTop(lua, tag, LUA_TSTRING)) return std::nullopt;
  Bytes text(TextAt(lua, -1));
  lua_pop(lua, 1);
  std::ranges::replace(text, '\r', ' ');
  std::ranges::replace(text, '\n', ' ');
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

// It writes the value on top of the stack. The functions named Write also pop it.
class ResultWriter {
 public:
  ResultWriter(lua_State* lua, Resp inner, Reply& reply)
      : lua_(lua), inner_(inner), reply_(&reply) {}

  void Write(int depth) {
    const CommandLimits& limits = LuaSandbox::LimitsOf(lua_);
    if (depth > kNestingMax || reply_->bytes().size() > limits.word_bytes()) {
      LuaSandbox::RaiseLimit(
          lua_, limits.Exceeded(
                    "the result is too deep or too large: a script may return 64 levels and " +
                    MebibytesText(limits.word_bytes())));
    }
    luaL_checkstack(lua_, 4, "the result");
    lua_istable(lua_, -1) ? AddTable(depth) : AddScalar();
    lua_pop(lua_, 1);
  }

 private:
  void AddScalar() {
    if (lua_type(lua_, -1) == LUA_TSTRING) return reply_->Text(TextAt(lua_, -1));
    if (lua_type(lua_, -1) == LUA_TNUMBER) {
      const double number = lua_tonumber(lua_, -1);
      return reply_->Integer(std::abs(number) < 0x1p63 ? static_cast<std::int64_t>(number)
                                                       : INT64_MIN);
    }
    if (!lua_isboolean(lua_, -1)) return reply_->Null();
    const bool is_true = lua_toboolean(lua_, -1) != 0;
    if (inner_ == Resp::k3) return reply_->Boolean(is_true);
    is_true ? reply_->Integer(1) : reply_->Null();
  }

  void AddTable(int depth) {
    if (const auto error = TagOnTop(lua_, "err")) return reply_->Error(*error);
    if (const auto status = TagOnTop(lua_, "ok")) return reply_->Simple(*status);
    if (const auto digits = TagOnTop(lua_, "big_number")) return reply_->BigNumber(*digits);
    if (PushFieldOfTop(lua_, "double", LUA_TNUMBER)) {
      reply_->Double(lua_tonumber(lua_, -1));
      return lua_pop(lua_, 1);
    }
    if (PushFieldOfTop(lua_, "map", LUA_TTABLE)) return WriteMapOrSet(true, depth);
    if (PushFieldOfTop(lua_, "set", LUA_TTABLE)) return WriteMapOrSet(false, depth);
    const int entries = EntriesOnTop(lua_);
    reply_->Array(static_cast<std::size_t>(entries));
    for (int i = 1; i <= entries; ++i) {
      lua_rawgeti(lua_, -1, i);
      Write(depth + 1);
    }
  }

  void WriteMapOrSet(bool is_map, int depth) {
    std::size_t entries = 0;
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) ++entries;
    is_map ? reply_->Map(entries) : reply_->Set(entries);
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0;) {
      lua_pushvalue(lua_, -2);
      Write(depth + 1);
      is_map ? Write(depth + 1) : lua_pop(lua_, 1);
    }
    lua_pop(lua_, 1);
  }

  lua_State* lua_;
  Resp inner_;
  Reply* reply_;
};

}  // namespace

int PushTagged(lua_State* lua, const char* tag, ByteView text) {
  lua_newtable(lua);
  PushText(lua, text);
  lua_setfield(lua, -2, tag);
  return 1;
}

void PushReply(lua_State* lua, ByteView& rest) {
  const char kind = rest.at(0);
  const ByteView line = rest.substr(1, rest.find('\r') - 1);
  rest.remove_prefix(line.size() + 3);
  const std::int64_t number = IntegerIn(line).value_or(0);
  if (kind == '+' || kind == '-') return void(PushTagged(lua, kind == '+' ? "ok" : "err", line));
  if (kind == ':') return lua_pushnumber(lua, static_cast<lua_Number>(number));
  if (kind == ',') {
    lua_newtable(lua);
    lua_pushnumber(lua, DoubleIn(line).value_or(0));
    return lua_setfield(lua, -2, "double");
  }
  if (kind == '_') return lua_pushnil(lua);
  if (kind == '%' || kind == '~') return PushMapOrSet(lua, kind == '%', number, rest);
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

void ReplyWithTop(lua_State* lua, Resp inner, Reply& reply) {
  ResultWriter(lua, inner, reply).Write(0);
}

}  // namespace meridian::redis
