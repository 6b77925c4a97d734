// A state of Lua 5.1 for code that is not trusted.
//
//     LuaSandbox sandbox(budget, clock);
//     sandbox.Run([](lua_State* lua) { ...load and call... })      the error, if there is one
//     sandbox.is_spent()                                           it ran out of budget or memory
//
// It has strings, tables and arithmetic, and nothing that reaches files, loads code or runs where
// it cannot be stopped (finalizers, handlers of errors, coroutines). A function of the library
// cannot be stopped either, so those that could take long are refused beforehand by their
// arguments.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/bytes.h"
#include "base/time.h"
#include "redis/lua/cpu_clock.h"
#include "redis/lua/lua_heap.h"
#include "redis/lua/script_budget.h"

struct lua_State;
struct lua_Debug;

namespace meridian::redis {

class LuaSandbox {
 public:
  // `budget` must outlive this object.
  LuaSandbox(ScriptBudget& budget, CpuClock clock);

  // In a new state. Errors of Lua in `body` end it, and are returned: of a table its field `err`.
  std::optional<Bytes> Run(const std::function<void(lua_State*)>& body);
  bool is_spent() const { return is_spent_; }
  // This is the last text that RaiseLimit was given, or empty.
  const Bytes& limit() const { return limit_; }

  // Raises an error for something that Redis would have done.
  static int RaiseLimit(lua_State* lua, const Bytes& limit);
  static const CommandLimits& LimitsOf(lua_State* lua) { return Of(lua).budget_.limits; }

  // Counts the work of a C function. It takes effect at one of the next instructions.
  static void Count(lua_State* lua, std::uint64_t steps) { Of(lua).budget_.steps += steps; }
  // Counts such work, and raises an error at once if the budget is spent.
  static void CountOrStop(lua_State* lua, std::uint64_t steps);
  // Runs a command of the server, whose time is not the script's own.
  static Bytes RunCommand(lua_State* lua, const std::function<Bytes()>& command);

  // Like lua_call with all results, for a C function that leaks or leaves a half-made module if an
  // allocation fails. The memory limit takes effect after it, so its arguments must bound it.
  static void CallUninterrupted(lua_State* lua, int arguments);

 private:
  static LuaSandbox& Of(lua_State* lua);
  static void* Allocate(void* self, void* block, std::size_t before, std::size_t after);
  static void Watch(lua_State* lua, lua_Debug* event);
  void WatchEvery(std::uint64_t steps);
  // Returns the time since the last call.
  Duration Lap();

  lua_State* lua_ = nullptr;  // while it runs
  LuaHeap heap_;
  ScriptBudget& budget_;
  CpuClock clock_;
  Duration lap_began_;
  std::uint64_t watch_every_ = 0;  // So many steps pass between two looks at the budget.
  std::uint64_t watched_at_ = 0;
  std::size_t bytes_ = 0;
  Bytes limit_;
  bool is_spent_ = false;
  bool may_overdraw_ = false;
};

// Of a string or a number; empty for everything else.
ByteView TextAt(lua_State* lua, int index);
void PushText(lua_State* lua, ByteView text);
// Pushes the source text as a function, or raises an error.
void PushCompiled(lua_State* lua, ByteView text, const char* name);

}  // namespace meridian::redis
