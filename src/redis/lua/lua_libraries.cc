#include "redis/lua/lua_libraries.h"

#include <algorithm>
#include <lua5.1/lua.hpp>

extern "C" {
#include <lua5.1/lua-bitop.h>
#include <lua5.1/lua-cjson.h>
}

#include "redis/lua/lua_cmsgpack.h"
#include "redis/lua/lua_msgpack_reader.h"
#include "redis/lua/lua_sandbox.h"
#include "redis/lua/lua_struct.h"

namespace meridian::redis {
namespace {

// cjson cannot be interrupted and has buffers outside the sandbox, so its input is bounded.
constexpr std::ptrdiff_t kJsonTokensMax = 500'000;
constexpr std::size_t kBytesPerJsonValue = 16;
constexpr std::size_t kStepsPerJsonValue = 50;
constexpr int kJsonDepthMax = 1000;
constexpr lua_Number kHexDigitsMax = 8;

// Calls the function that the running one guards, with the same arguments.
int CallOriginal(lua_State* lua) {
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  LuaSandbox::CallUninterrupted(lua, lua_gettop(lua) - 1);
  return lua_gettop(lua);
}

// A table that occurs twice counts twice, for it is encoded twice.
void MeasureValueOnTop(lua_State* lua, int depth, std::size_t& bytes) {
  const std::size_t text_bytes = lua_type(lua, -1) == LUA_TSTRING ? lua_objlen(lua, -1) : 0;
  LuaSandbox::Count(lua, kStepsPerJsonValue + text_bytes);
  bytes += kBytesPerJsonValue + text_bytes;
  if (const CommandLimits& limits = LuaSandbox::LimitsOf(lua); bytes > limits.word_bytes()) {
    LuaSandbox::RaiseLimit(
        lua, limits.Exceeded("Cannot serialise more than " + MebibytesText(limits.word_bytes())));
  }
  if (!lua_istable(lua, -1)) return;
  if (depth > kJsonDepthMax) luaL_error(lua, "Cannot serialise, excessive nesting (%d)", depth);
  luaL_checkstack(lua, 2, "JSON");
  for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
    if (lua_type(lua, -2) == LUA_TSTRING) bytes += lua_objlen(lua, -2);
    MeasureValueOnTop(lua, depth + 1, bytes);
  }
}

int GuardEncode(lua_State* lua) {
  std::size_t bytes = 0;
  if (lua_gettop(lua) == 1) MeasureValueOnTop(lua, 1, bytes);
  return CallOriginal(lua);
}

int GuardDecode(lua_State* lua) {
  const ByteView text = TextAt(lua, 1);
  LuaSandbox::Count(lua, 2 * text.size());
  const auto is_token = [](char c) { return c == '[' || c == '{' || c == ',' || c == ':'; };
  const std::size_t most = LuaSandbox::LimitsOf(lua).json_bytes();
  if (text.size() > most || std::ranges::count_if(text, is_token) > kJsonTokensMax)
    return LuaSandbox::RaiseLimit(
        lua, "Cannot decode more than " + MebibytesText(most) + " or 500,000 values");
  return CallOriginal(lua);
}

// A looser ratio would let one element stand for billions of nulls.
int GuardSparseArrays(lua_State* lua) {
  if (lua_gettop(lua) > 1) return LuaSandbox::RaiseLimit(lua, "only the first argument can be set");
  return CallOriginal(lua);
}

// The library writes beyond its buffer for a count of -2^31.
int GuardToHex(lua_State* lua) {
  if (lua_gettop(lua) > 1) {
    const lua_Number digits = luaL_checknumber(lua, 2);
    lua_pushnumber(lua, digits < kHexDigitsMax ? std::max(digits, -kHexDigitsMax) : kHexDigitsMax);
    lua_replace(lua, 2);
  }
  return CallOriginal(lua);
}

void GuardFieldOfTop(lua_State* lua, const char* name, lua_CFunction guard) {
  lua_getfield(lua, -1, name);
  lua_pushcclosure(lua, guard, 1);
  lua_setfield(lua, -2, name);
}

void PushCjson(lua_State* lua) {
  lua_pushcfunction(lua, luaopen_cjson);
  LuaSandbox::CallUninterrupted(lua, 0);
  GuardFieldOfTop(lua, "encode", GuardEncode);
  GuardFieldOfTop(lua, "decode", GuardDecode);
  GuardFieldOfTop(lua, "encode_sparse_array", GuardSparseArrays);
  lua_pushnil(lua);
  lua_setfield(lua, -2, "new");  // It would return a module without guards.
}

void PushBit(lua_State* lua) {
  lua_pushcfunction(lua, luaopen_bit);
  LuaSandbox::CallUninterrupted(lua, 0);
  GuardFieldOfTop(lua, "tohex", GuardToHex);
}

void PushCopyOfGlobals(lua_State* lua) {
  lua_newtable(lua);
  for (lua_pushnil(lua); lua_next(lua, LUA_GLOBALSINDEX) != 0; lua_rawset(lua, -4)) {
    lua_pushvalue(lua, -2);
    lua_insert(lua, -2);
  }
  lua_pushvalue(lua, -1);
  lua_setfield(lua, -2, "_G");
}

// Loading the encoder costs as much as a whole script of a job queue, and most only decode. Until
// then the upvalue holds the encoder's globals, because the script may overwrite its own.
int LoadEncoderAndPack(lua_State* lua) {
  if (lua_istable(lua, lua_upvalueindex(1))) {
    PushCompiled(lua, static_cast<const char*>(kCmsgpackSource), "@cmsgpack");
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_setfenv(lua, -2);
    lua_call(lua, 0, 1);
    lua_replace(lua, lua_upvalueindex(1));
  }
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, lua_gettop(lua) - 1, 1);
  return 1;
}

void PushCmsgpack(lua_State* lua) {
  PushMsgpackReader(lua);
  PushCopyOfGlobals(lua);
  lua_pushcclosure(lua, LoadEncoderAndPack, 1);
  lua_setfield(lua, -2, "pack");
}

// This is called for each global that does not exist.
int LoadLibrary(lua_State* lua) {
  const ByteView name = lua_type(lua, 2) == LUA_TSTRING ? TextAt(lua, 2) : ByteView();
  if (name == "cjson") {
    PushCjson(lua);
  } else if (name == "bit") {
    PushBit(lua);
  } else if (name == "cmsgpack") {
    PushCmsgpack(lua);
  } else if (name == "struct") {
    PushStructLibrary(lua);
  } else if (name == "server") {
    lua_getglobal(lua, "redis");  // This is Valkey's name for it.
  } else {
    return 0;
  }
  lua_pushvalue(lua, 2);
  lua_pushvalue(lua, -2);
  lua_rawset(lua, LUA_GLOBALSINDEX);
  return 1;
}

}  // namespace

void OfferLibraries(lua_State* lua) {
  lua_newtable(lua);
  lua_pushcfunction(lua, LoadLibrary);
  lua_setfield(lua, -2, "__index");
  lua_setmetatable(lua, LUA_GLOBALSINDEX);
}

}  // namespace meridian::redis
