#include "redis/lua_sandbox.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <lua5.1/lua.hpp>
#include <memory>

namespace meridian::redis {
namespace {

constexpr int kInstructionsUnwatched = 200;
constexpr double kIndexMax = 1 << 22;
constexpr double kMatchStepsMax = 2e8;
constexpr std::size_t kPatternBytesMax = 256;

int CallGuarded(lua_State* lua) {
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

// Where the single item ends that begins here: a character, a class such as %d, or a set.
std::size_t EndOfItem(ByteView pattern, std::size_t at) {
  if (pattern.substr(at).starts_with("%b")) return at + 4;
  if (pattern[at] != '[') return at + (pattern[at] == '%' ? 2 : 1);
  at += pattern.substr(at).starts_with("[^") ? 2U : 1U;
  do {
    at += at < pattern.size() && pattern[at] == '%' ? 2U : 1U;
  } while (at < pattern.size() && pattern[at] != ']');
  return at + 1;
}

// A text of n bytes can be shared out among k repetitions in (n + k choose k) ways. To look for the
// beginning of a match is one more repetition.
double WaysToMatch(ByteView pattern, double bytes, bool is_anchored) {
  double ways = 1, repetitions = 0;
  const auto repeat = [&] { ways *= 1 + bytes / ++repetitions; };
  if (!is_anchored) repeat();
  for (std::size_t at = 0; at < pattern.size(); at = EndOfItem(pattern, at)) {
    const bool is_escaped = pattern[at] == '%' && at + 1 < pattern.size();
    const char c = pattern[is_escaped ? at + 1 : at];
    if (c == '?' && !is_escaped) ways *= 2;
    if (ByteView(is_escaped ? "b123456789" : "*+-").find(c) != ByteView::npos) repeat();
  }
  return ways;
}

enum Matcher { kFind, kGmatch, kOther };

template <Matcher kMatcher>
int GuardPattern(lua_State* lua) {
  const auto bytes = static_cast<double>(TextAt(lua, 1).size());
  const ByteView pattern = TextAt(lua, 2);
  const bool is_plain = kMatcher == Matcher::kFind && lua_toboolean(lua, 4) != 0;
  const bool is_anchored = kMatcher != Matcher::kGmatch && pattern.starts_with('^');
  const double ways = is_plain ? bytes : WaysToMatch(pattern, bytes, is_anchored);
  const std::size_t replacement = lua_type(lua, 3) == LUA_TSTRING ? lua_objlen(lua, 3) : 0;
  const double steps =
      ways * static_cast<double>(pattern.size()) + bytes * static_cast<double>(replacement);
  if (steps > kMatchStepsMax || pattern.size() > kPatternBytesMax) {
    return luaL_error(lua, "this pattern could take too long for this text");
  }
  return CallGuarded(lua);
}

// Of the arguments from the second on, but for so many at the end.
template <int kValues>
int GuardIndices(lua_State* lua) {
  bool fits = !lua_istable(lua, 1) || static_cast<double>(lua_objlen(lua, 1)) <= kIndexMax;
  for (int i = 2; i <= lua_gettop(lua) - kValues; ++i)
    fits &= std::abs(lua_tonumber(lua, i)) <= kIndexMax;
  return fits ? CallGuarded(lua) : luaL_error(lua, "an index or a count is too large");
}

int IsLess(lua_State* lua) {
  lua_pushboolean(lua, lua_lessthan(lua, 1, 2));
  return 1;
}

// Each comparison becomes a call, at which the time is looked at.
int GuardSort(lua_State* lua) {
  if (lua_isnoneornil(lua, 2)) {
    lua_settop(lua, 1);
    lua_pushcfunction(lua, IsLess);
  }
  return CallGuarded(lua);
}

// Without a guard the functions are taken away.
void Guard(lua_State* lua, const char* library, std::initializer_list<const char*> names,
           lua_CFunction guard) {
  lua_getglobal(lua, library);
  for (const char* const name : names) {
    guard != nullptr ? lua_getfield(lua, -1, name) : lua_pushnil(lua);
    if (guard != nullptr) lua_pushcclosure(lua, guard, 1);
    lua_setfield(lua, -2, name);
  }
  lua_pop(lua, 1);
}

int OpenAndRun(lua_State* lua) {
  const auto& body = *static_cast<const std::function<void(lua_State*)>*>(lua_touserdata(lua, 1));
  for (const lua_CFunction open : {luaopen_base, luaopen_string, luaopen_table, luaopen_math}) {
    lua_pushcfunction(lua, open);
    lua_call(lua, 0, 0);
  }
  Guard(lua, "_G",
        {"collectgarbage", "coroutine", "dofile", "getfenv", "load", "loadfile", "loadstring",
         "newproxy", "print", "setfenv", "xpcall"},
        nullptr);
  Guard(lua, "_G", {"unpack"}, GuardIndices<0>);
  Guard(lua, "string", {"dump", "gfind"}, nullptr);
  Guard(lua, "string", {"find"}, GuardPattern<Matcher::kFind>);
  Guard(lua, "string", {"gmatch"}, GuardPattern<Matcher::kGmatch>);
  Guard(lua, "string", {"gsub", "match"}, GuardPattern<Matcher::kOther>);
  Guard(lua, "string", {"rep"}, GuardIndices<0>);
  Guard(lua, "table", {"concat", "remove"}, GuardIndices<0>);
  Guard(lua, "table", {"insert"}, GuardIndices<1>);
  Guard(lua, "table", {"sort"}, GuardSort);
  body(lua);
  return 0;
}

// Outside of a protected call, so nothing here may allocate in the state.
Bytes ErrorOnTop(lua_State* lua) {
  if (lua_type(lua, -1) == LUA_TSTRING) return "ERR " + Bytes(TextAt(lua, -1));
  if (lua_istable(lua, -1)) {
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
      const bool are_texts = lua_type(lua, -2) == LUA_TSTRING && lua_type(lua, -1) == LUA_TSTRING;
      if (are_texts && TextAt(lua, -2) == "err") return Bytes(TextAt(lua, -1));
    }
  }
  return "ERR the script has failed";
}

}  // namespace

ByteView TextAt(lua_State* lua, int index) {
  std::size_t size = 0;
  const char* const text = lua_tolstring(lua, index, &size);
  return {text, size};
}

LuaSandbox::LuaSandbox(Duration time, CpuClock clock) : clock_(clock), until_(clock() + time) {}

Duration LuaSandbox::left() const {
  return until_ - clock_();
}

void* LuaSandbox::Allocate(void* self, void* block, std::size_t before, std::size_t after) {
  LuaSandbox& sandbox = *static_cast<LuaSandbox*>(self);
  if (after > before && after - before > kBytesMax - sandbox.bytes_) {
    sandbox.is_spent_ = true;
    return nullptr;
  }
  constexpr std::size_t kLarge = 256 << 10;  // a single instruction may take long with it
  if (after > kLarge) lua_sethook(sandbox.lua_, Watch, LUA_MASKCOUNT | LUA_MASKCALL, 1);
  sandbox.bytes_ = sandbox.bytes_ + after - before;
  if (after != 0) return std::realloc(block, after);
  std::free(block);
  return nullptr;
}

// Once it is spent every instruction fails, so `pcall` keeps no script alive.
void LuaSandbox::Watch(lua_State* lua, lua_Debug*) {
  void* self = nullptr;
  lua_getallocf(lua, &self);
  LuaSandbox& sandbox = *static_cast<LuaSandbox*>(self);
  sandbox.is_spent_ |= sandbox.left() < Duration{};
  if (!sandbox.is_spent_) return;
  lua_sethook(lua, Watch, LUA_MASKCOUNT | LUA_MASKCALL, 1);
  luaL_error(lua, "stopped");
}

std::optional<Bytes> LuaSandbox::Run(const std::function<void(lua_State*)>& body) {
  const std::unique_ptr<lua_State, decltype(&lua_close)> lua(lua_newstate(Allocate, this),
                                                             lua_close);
  if (!lua) return "ERR there is no memory for a script";
  lua_ = lua.get();
  lua_sethook(lua_, Watch, LUA_MASKCOUNT | LUA_MASKCALL, kInstructionsUnwatched);
  auto copy = body;
  if (lua_cpcall(lua.get(), OpenAndRun, &copy) == 0) return std::nullopt;
  return ErrorOnTop(lua.get());
}

}  // namespace meridian::redis
