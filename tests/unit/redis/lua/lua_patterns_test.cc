// The dry run is only a guard if it takes the same path as Lua's own matcher.

#include "redis/lua/lua_patterns.h"

#include <gtest/gtest.h>

#include <lua5.1/lua.hpp>
#include <memory>
#include <optional>
#include <vector>

#include "base/random.h"

namespace meridian::redis {
namespace {

// Returns nothing if Lua calls the pattern malformed.
std::optional<std::size_t> MatchesByLua(lua_State* lua, const Bytes& text, const Bytes& pattern) {
  lua_settop(lua, 0);
  lua_getglobal(lua, "string");
  lua_getfield(lua, -1, "gsub");
  lua_pushlstring(lua, text.data(), text.size());
  lua_pushlstring(lua, pattern.data(), pattern.size());
  lua_pushstring(lua, "");
  if (lua_pcall(lua, 3, 2, 0) != 0) return std::nullopt;
  return static_cast<std::size_t>(lua_tointeger(lua, -1));
}

Bytes AnyOf(const std::vector<Bytes>& parts, std::uint64_t most, Random& random) {
  Bytes all;
  for (std::uint64_t left = random.Below(most + 1); left != 0; --left) all += random.Pick(parts);
  return all;
}

TEST(LuaPatternsTest, TheDryRunFindsAsManyMatchesAsLua) {
  const std::unique_ptr<lua_State, decltype(&lua_close)> lua(luaL_newstate(), lua_close);
  luaL_openlibs(lua.get());
  const Bytes zero(1, '\0');
  const std::vector<Bytes> characters = {"a", "a", "b", "B", "1", " ", "(", ")", "]", "-", zero};
  const std::vector<Bytes> parts = {"a",     "b",    ".",      "%a",     "%D", "%s", "%z", "%p",
                                    "[a-b]", "[^a]", "[]%d-]", "*",      "+",  "?",  "-",  "(",
                                    ")",     "(.)",  "(a*)",   "()",     "%1", "%2", "^",  "$",
                                    "%b()",  "%baa", "%f[%w]", "%f[%z]", "[",  "]",  "%",  zero};
  Random random(1);
  int matched = 0;
  for (int i = 0; i < 100'000; ++i) {
    const Bytes text = AnyOf(characters, 12, random);
    const Bytes pattern = AnyOf(parts, 5, random);
    const SearchCost cost = CostOf({.text = text, .pattern = pattern, .matches_max = SIZE_MAX});
    ASSERT_TRUE(cost.is_affordable);
    const std::optional<std::size_t> matches = MatchesByLua(lua.get(), text, pattern);
    ASSERT_EQ(cost.matches, matches.value_or(cost.matches)) << pattern << " in " << text;
    matched += matches.value_or(0) != 0 ? 1 : 0;
  }
  EXPECT_GT(matched, 20'000);
}

TEST(LuaPatternsTest, OnlyWhatReallyBacktracksIsTooCostly) {
  const Bytes text(200'000, 'a');
  for (const ByteView pattern : {"^%s*(.-)%s*$", "(%w+)(%w)", "[^,]+", ":(%w+):(%w+):(%w+)"})
    EXPECT_TRUE(CostOf({text, pattern}).is_affordable) << pattern;
  for (const ByteView pattern : {".-.-b", "a*b", "%bab", "(a*)%1b"})
    EXPECT_FALSE(CostOf({text, pattern}).is_affordable) << pattern;
  const Bytes literal = Bytes(20'000, 'a') + 'b';
  EXPECT_FALSE(CostOf({.text = text, .pattern = literal, .is_plain = true}).is_affordable);
}

}  // namespace
}  // namespace meridian::redis
