#include "redis/lua/compiled_scripts.h"

#include <gtest/gtest.h>

#include <lua5.1/lua.hpp>
#include <memory>

namespace meridian::redis {
namespace {

TEST(CompiledScriptsTest, AScriptIsKeptOnceAndTheCacheStaysWithinItsBytes) {
  const std::unique_ptr<lua_State, decltype(&lua_close)> lua(luaL_newstate(), lua_close);
  CompiledScripts scripts;
  const auto run = [&](const Bytes& text) {
    EXPECT_EQ(scripts.Load(lua.get(), text, "@test"), 0);
    lua_call(lua.get(), 0, 1);
    const lua_Integer result = lua_tointeger(lua.get(), -1);
    lua_pop(lua.get(), 1);
    return result;
  };
  EXPECT_EQ(run("return 7"), 7);
  const std::size_t bytes = scripts.bytes();
  EXPECT_EQ(run("return 7"), 7);
  EXPECT_NE(scripts.Load(lua.get(), "return return", "@test"), 0);
  EXPECT_EQ(scripts.bytes(), bytes);
  for (int i = 0; i < 100; ++i)
    EXPECT_EQ(run("return " + std::to_string(i) + Bytes(100'000, ' ')), i);
  EXPECT_LE(scripts.bytes(), CompiledScripts::kBytesMax);
  EXPECT_EQ(run("return 7"), 7);
}

}  // namespace
}  // namespace meridian::redis
