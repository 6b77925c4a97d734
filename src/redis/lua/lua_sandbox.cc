#include "redis/lua/lua_sandbox.h"

#include <algorithm>
#include <climits>
#include <cmath>
#include <lua5.1/lua.hpp>
#include <memory>
#include <utility>

#include "redis/lua/compiled_scripts.h"
#include "redis/lua/lua_patterns.h"

namespace meridian::redis {
namespace {

constexpr std::uint64_t kStepsUnwatched = 200;
// One instruction may go through a whole string or table, so large ones shorten that interval.
constexpr std::size_t kBytesUnwatched = 64 << 20;
constexpr std::uint64_t kStepsOfACall = 10;
constexpr std::uint64_t kStepsOfAnAllocation = 10;
constexpr std::size_t kBytesAllocatedPerStep = 32;
constexpr std::uint64_t kStepsOfAMatchStep = 3;  // The dry run makes it too.
constexpr double kIndexMax = 1 << 22;

int CallGuarded(lua_State* lua) {
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

enum Matcher { kFind, kMatch, kGmatch, kGsub };

// A negative position counts from the end of the text.
std::size_t StartOfSearch(lua_State* lua, std::size_t text_bytes) {
  const auto size = static_cast<lua_Integer>(text_bytes);
  const lua_Integer position = luaL_optinteger(lua, 3, 1);
  return static_cast<std::size_t>(
      std::clamp<lua_Integer>(position < 0 ? position + size : position - 1, 0, size));
}

template <Matcher kMatcher>
int GuardPattern(lua_State* lua) {
  PatternSearch search{TextAt(lua, 1), TextAt(lua, 2)};
  if (kMatcher == Matcher::kFind || kMatcher == Matcher::kMatch) {
    search.start = StartOfSearch(lua, search.text.size());
  } else {
    search.has_anchors = kMatcher == Matcher::kGsub;
    search.matches_max = SIZE_MAX;
  }
  if (kMatcher == Matcher::kFind) {
    const ByteView before_zero = search.pattern.substr(0, search.pattern.find('\0'));
    search.is_plain =
        lua_toboolean(lua, 4) != 0 || before_zero.find_first_of("^$*+?.([%-") == ByteView::npos;
  }
  if (kMatcher == Matcher::kGsub) {
    search.steps_per_match = lua_type(lua, 3) == LUA_TSTRING ? lua_objlen(lua, 3) : 0;
    search.matches_max = static_cast<std::size_t>(std::max(luaL_optint(lua, 4, INT_MAX), 0));
  }
  const SearchCost cost = CostOf(search);
  LuaSandbox::Count(lua, kStepsOfAMatchStep * cost.steps);
  if (!cost.is_affordable) {
    return LuaSandbox::RaiseLimit(lua, "this pattern would take too long for this text");
  }
  return CallGuarded(lua);
}

// Of the arguments from the second on, but for so many at the end.
template <int kValues>
int GuardIndices(lua_State* lua) {
  bool fits = !lua_istable(lua, 1) || static_cast<double>(lua_objlen(lua, 1)) <= kIndexMax;
  for (int i = 2; i <= lua_gettop(lua) - kValues; ++i)
    fits &= std::abs(lua_tonumber(lua, i)) <= kIndexMax;
  return fits ? CallGuarded(lua) : LuaSandbox::RaiseLimit(lua, "an index or a count is too large");
}

// These functions build their result byte by byte.
int CountResult(lua_State* lua) {
  const int results = CallGuarded(lua);
  LuaSandbox::Count(lua, lua_objlen(lua, -1) / 2);
  return results;
}

// Each repetition is work, even of an empty string.
int GuardRepeat(lua_State* lua) {
  const double repetitions = lua_tonumber(lua, 2);
  const int results = GuardIndices<0>(lua);
  LuaSandbox::Count(
      lua, static_cast<std::uint64_t>(std::max(repetitions, 0.0)) + lua_objlen(lua, -1) / 2);
  return results;
}

int IsLess(lua_State* lua) {
  lua_pushboolean(lua, lua_lessthan(lua, 1, 2));
  return 1;
}

// Each comparison becomes a call, which is counted.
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
  Guard(lua, "string", {"gsub"}, GuardPattern<Matcher::kGsub>);
  Guard(lua, "string", {"match"}, GuardPattern<Matcher::kMatch>);
  Guard(lua, "string", {"rep"}, GuardRepeat);
  Guard(lua, "string", {"lower", "reverse", "upper"}, CountResult);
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

void PushText(lua_State* lua, ByteView text) {
  lua_pushlstring(lua, text.data(), text.size());
}

// Compiled code could do anything. The parser must not meet the collector (CVE-2025-49844).
void PushCompiled(lua_State* lua, ByteView text, const char* name) {
  if (text.starts_with(LUA_SIGNATURE[0]))
    luaL_error(lua, "a script must be source text, not bytecode");
  lua_gc(lua, LUA_GCSTOP, 0);
  thread_local CompiledScripts compiled;
  if (compiled.Load(lua, text, name) != 0) {
    luaL_error(lua, "Error compiling script (new function): %s", lua_tostring(lua, -1));
  }
  lua_gc(lua, LUA_GCRESTART, 0);
}

LuaSandbox& LuaSandbox::Of(lua_State* lua) {
  void* self = nullptr;
  lua_getallocf(lua, &self);
  return *static_cast<LuaSandbox*>(self);
}

int LuaSandbox::RaiseLimit(lua_State* lua, const Bytes& limit) {
  Of(lua).limit_ = limit;
  return luaL_error(lua, "%s", limit.c_str());
}

void LuaSandbox::CallUninterrupted(lua_State* lua, int arguments) {
  Of(lua).may_overdraw_ = true;
  const int status = lua_pcall(lua, arguments, LUA_MULTRET, 0);
  Of(lua).may_overdraw_ = false;
  if (status != 0) lua_error(lua);
}

LuaSandbox::LuaSandbox(ScriptBudget& budget, CpuClock clock)
    : budget_(budget), clock_(clock), lap_began_(clock()) {}

Duration LuaSandbox::Lap() {
  const Duration now = clock_();
  return now - std::exchange(lap_began_, now);
}

Bytes LuaSandbox::RunCommand(lua_State* lua, const std::function<Bytes()>& command) {
  LuaSandbox& sandbox = Of(lua);
  sandbox.budget_.lua_time += sandbox.Lap();
  Bytes reply = command();
  sandbox.budget_.command_time += sandbox.Lap();
  return reply;
}

void LuaSandbox::WatchEvery(std::uint64_t steps) {
  watch_every_ = steps;
  lua_sethook(lua_, Watch, LUA_MASKCOUNT | LUA_MASKCALL, static_cast<int>(steps));
}

void* LuaSandbox::Allocate(void* self, void* block, std::size_t before, std::size_t after) {
  LuaSandbox& sandbox = *static_cast<LuaSandbox*>(self);
  const std::size_t most = sandbox.budget_.limits.script_memory();
  if (after > before && after - before > most - std::min(most, sandbox.bytes_)) {
    sandbox.is_spent_ = true;
    if (!sandbox.may_overdraw_) return nullptr;
  }
  if (after > before) {
    sandbox.budget_.steps += kStepsOfAnAllocation + (after - before) / kBytesAllocatedPerStep;
  }
  if (after * sandbox.watch_every_ > kBytesUnwatched) {
    sandbox.WatchEvery(std::max<std::size_t>(kBytesUnwatched / after, 1));
  }
  sandbox.bytes_ = sandbox.bytes_ + after - before;
  return sandbox.heap_.Resize(block, before, after);
}

void LuaSandbox::Watch(lua_State* lua, lua_Debug* event) {
  CountOrStop(lua, event->event == LUA_HOOKCOUNT ? Of(lua).watch_every_ : kStepsOfACall);
}

// Once it is spent every instruction fails, so `pcall` keeps no script alive.
void LuaSandbox::CountOrStop(lua_State* lua, std::uint64_t steps) {
  LuaSandbox& sandbox = Of(lua);
  ScriptBudget& budget = sandbox.budget_;
  budget.steps += steps;
  if (budget.steps - sandbox.watched_at_ >= sandbox.watch_every_) {
    sandbox.watched_at_ = budget.steps;
    budget.lua_time += sandbox.Lap();
    sandbox.is_spent_ |= budget.IsSpent();
  }
  if (!sandbox.is_spent_) return;
  sandbox.WatchEvery(1);
  luaL_error(lua, "stopped");
}

std::optional<Bytes> LuaSandbox::Run(const std::function<void(lua_State*)>& body) {
  const std::unique_ptr<lua_State, decltype(&lua_close)> lua(lua_newstate(Allocate, this),
                                                             lua_close);
  if (!lua) return "ERR there is no memory for a script";
  lua_ = lua.get();
  WatchEvery(kStepsUnwatched);
  auto copy = body;
  const int status = lua_cpcall(lua.get(), OpenAndRun, &copy);
  budget_.lua_time += Lap();
  if (status == 0) return std::nullopt;
  return ErrorOnTop(lua.get());
}

}  // namespace meridian::redis
