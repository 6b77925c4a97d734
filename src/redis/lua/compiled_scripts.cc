#include "redis/lua/compiled_scripts.h"

#include <lua5.1/lua.hpp>
#include <utility>

namespace meridian::redis {
namespace {

constexpr std::size_t kOverheadOfAScript = 128;

int AppendBytecode(lua_State*, const void* piece, std::size_t size, void* code) {
  static_cast<Bytes*>(code)->append(static_cast<const char*>(piece), size);
  return 0;
}

}  // namespace

int CompiledScripts::Load(lua_State* lua, ByteView text, const char* name) {
  if (const auto known = scripts_.find(text); known != scripts_.end()) {
    return luaL_loadbuffer(lua, known->second.data(), known->second.size(), name);
  }
  if (const int status = luaL_loadbuffer(lua, text.data(), text.size(), name); status != 0)
    return status;
  Bytes code;
  lua_dump(lua, AppendBytecode, &code);
  bytes_ += text.size() + code.size() + kOverheadOfAScript;
  order_.push_back(scripts_.emplace(text, std::move(code)).first);
  for (; bytes_ > kBytesMax; order_.pop_front()) {
    bytes_ -= order_.front()->first.size() + order_.front()->second.size() + kOverheadOfAScript;
    scripts_.erase(order_.front());
  }
  return 0;
}

}  // namespace meridian::redis
