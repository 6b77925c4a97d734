#include "redis/lua/lua_msgpack_reader.h"

#include <cmath>
#include <cstdint>
#include <lua5.1/lua.hpp>
#include <vector>

#include "redis/lua/lua_sandbox.h"

extern "C" {
#include <mpack.h>
}
#undef bool  // The header defines it for C89.

namespace meridian::redis {
namespace {

constexpr std::uint64_t kStepsOfAMsgpackValue = 10;
constexpr std::size_t kMsgpackBytesPerStep = 64;
constexpr std::size_t kMsgpackDepthOfAFrame = 1000;
constexpr const char* kMsgpackEndsEarly = "Missing bytes in input.";

class MsgpackReader {
 public:
  MsgpackReader(lua_State* lua, ByteView input) : lua_(lua), rest_(input) {}

  std::size_t bytes_left() const { return rest_.size(); }

  // Open tables wait on Lua's stack, so deep nesting cannot overflow the thread's.
  void PushValue() {
    do {
      open_.size() < kMsgpackDepthOfAFrame ? PushToken(ReadToken()) : PushValueInNewFrame();
      while (!open_.empty() && lua_gettop(lua_) > open_.back().index && StoreInOpenTable()) {
        open_.pop_back();
      }
    } while (!open_.empty());
  }

 private:
  struct OpenTable {
    int index = 0;  // This is its place on Lua's stack.
    bool is_map = false;
    std::uint32_t size = 0;
    std::uint32_t stored = 0;
  };

  // Lua gives each call of a C function 8,000 places on its stack, and lets 200 of them nest.
  void PushValueInNewFrame() {
    const lua_CFunction read = [](lua_State* lua) {
      ByteView& rest = *static_cast<ByteView*>(lua_touserdata(lua, 1));
      MsgpackReader inner(lua, rest);
      inner.PushValue();
      rest = inner.rest_;
      return 1;
    };
    MakeRoom();
    lua_pushcfunction(lua_, read);
    lua_pushlightuserdata(lua_, &rest_);
    lua_call(lua_, 1, 1);
  }

  void MakeRoom() { luaL_checkstack(lua_, 2, "too many values in MessagePack"); }

  void Fail(const char* why) {
    lua_pushstring(lua_, why);
    lua_error(lua_);
  }

  mpack_token_t ReadToken() {
    MakeRoom();
    LuaSandbox::CountOrStop(lua_, kStepsOfAMsgpackValue);
    mpack_tokbuf_t state;
    mpack_tokbuf_init(&state);
    const char* next = rest_.data();
    std::size_t left = rest_.size();
    mpack_token_t token = mpack_pack_nil();
    const int status = left == 0 ? MPACK_EOF : mpack_read(&state, &next, &left, &token);
    if (status == MPACK_EOF) Fail(kMsgpackEndsEarly);
    if (status != MPACK_OK) Fail("Bad data format in input.");
    rest_ = {next, left};
    return token;
  }

  ByteView ReadPayload(std::size_t size) {
    if (size > rest_.size()) Fail(kMsgpackEndsEarly);
    LuaSandbox::Count(lua_, size / kMsgpackBytesPerStep);
    const ByteView payload = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return payload;
  }

  void PushToken(const mpack_token_t& token) {
    switch (token.type) {
      case MPACK_TOKEN_BOOLEAN:
        return lua_pushboolean(lua_, static_cast<int>(mpack_unpack_boolean(token)));
      case MPACK_TOKEN_UINT:
        return lua_pushnumber(lua_, static_cast<lua_Number>(mpack_unpack_uint(token)));
      case MPACK_TOKEN_SINT:
        return lua_pushnumber(lua_, static_cast<lua_Number>(mpack_unpack_sint(token)));
      case MPACK_TOKEN_FLOAT: return lua_pushnumber(lua_, mpack_unpack_float_fast(token));
      case MPACK_TOKEN_BIN:
      case MPACK_TOKEN_STR: return PushText(lua_, ReadPayload(token.length));
      case MPACK_TOKEN_ARRAY:
      case MPACK_TOKEN_MAP:
        lua_newtable(lua_);
        if (token.length == 0) return;
        return open_.push_back({lua_gettop(lua_), token.type == MPACK_TOKEN_MAP, token.length});
      case MPACK_TOKEN_EXT: ReadPayload(token.length); break;
      case MPACK_TOKEN_NIL:
      case MPACK_TOKEN_CHUNK: break;
    }
    lua_pushnil(lua_);
  }

  // Takes the value on top, unless it is a key. Returns whether the table is complete.
  bool StoreInOpenTable() {
    OpenTable& table = open_.back();
    if (!table.is_map) {
      lua_rawseti(lua_, table.index, static_cast<int>(table.stored + 1));
    } else if (lua_gettop(lua_) == table.index + 1) {
      return false;
    } else if (lua_isnil(lua_, -2) || lua_rawequal(lua_, -2, -2) == 0) {
      lua_pop(lua_, 2);  // Neither nil nor NaN can be a key.
    } else {
      lua_rawset(lua_, table.index);
    }
    return ++table.stored == table.size;
  }

  lua_State* const lua_;
  ByteView rest_;
  std::vector<OpenTable> open_;
};

// Pushes the next offset and then the values. Returns the number of values.
int PushMsgpackValues(lua_State* lua, lua_Number limit, lua_Number offset) {
  luaL_checktype(lua, 1, LUA_TSTRING);
  const ByteView input = TextAt(lua, 1);
  const auto size = static_cast<lua_Number>(input.size());
  const bool is_valid = limit >= 0 && offset >= 0 && offset <= size;
  if (!is_valid) return luaL_error(lua, "Invalid offset or limit.");
  lua_settop(lua, 1);
  MsgpackReader reader(lua, input.substr(static_cast<std::size_t>(offset)));
  int count = 0;
  for (; reader.bytes_left() > 0 && count < limit; ++count) reader.PushValue();
  const auto left = static_cast<lua_Number>(reader.bytes_left());
  lua_pushnumber(lua, left == 0 ? -1 : size - left);
  lua_replace(lua, 1);
  return count;
}

lua_Number MsgpackOffsetAt(lua_State* lua, int index) {
  return lua_toboolean(lua, index) != 0 ? luaL_checknumber(lua, index) : 0;
}

}  // namespace

void PushMsgpackReader(lua_State* lua) {
  static constexpr luaL_Reg kFunctions[] = {
      {"unpack", [](lua_State* in) { return PushMsgpackValues(in, HUGE_VAL, 0); }},
      {"unpack_one",
       [](lua_State* in) { return 1 + PushMsgpackValues(in, 1, MsgpackOffsetAt(in, 2)); }},
      {"unpack_limit",
       [](lua_State* in) {
         return 1 + PushMsgpackValues(in, luaL_checknumber(in, 2), MsgpackOffsetAt(in, 3));
       }},
      {nullptr, nullptr}};
  lua_newtable(lua);
  luaL_register(lua, nullptr, static_cast<const luaL_Reg*>(kFunctions));
}

}  // namespace meridian::redis
