// The bytecode of the scripts that have run lately. Loading it takes a fraction of compiling them.

#pragma once

#include <cstddef>
#include <deque>
#include <map>

#include "base/bytes.h"

struct lua_State;

namespace meridian::redis {

class CompiledScripts {
 public:
  // This counts texts and bytecode. The oldest scripts are forgotten first.
  static constexpr std::size_t kBytesMax = std::size_t{4} << 20;

  // Does what luaL_loadbuffer does with source text. A text keeps the name that it first had.
  int Load(lua_State* lua, ByteView text, const char* name);

  std::size_t bytes() const { return bytes_; }

 private:
  using Scripts = std::map<Bytes, Bytes, std::less<>>;

  Scripts scripts_;
  std::deque<Scripts::iterator> order_;
  std::size_t bytes_ = 0;
};

}  // namespace meridian::redis
