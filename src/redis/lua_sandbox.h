// A state of Lua 5.1 for code that is not trusted.
//
//     LuaSandbox sandbox(200ms, clock);
//     sandbox.Run([](lua_State* lua) { ...load and call... })      the error, if there is one
//     sandbox.is_spent()                                           it ran out of time or memory
//
// It has strings, tables and arithmetic, and nothing that reaches files, loads code or runs where
// it cannot be stopped (finalizers, handlers of errors, coroutines). A function of the library
// cannot be stopped either, so those that could take long are refused beforehand by their
// arguments.

#pragma once

#include <functional>
#include <optional>

#include "base/bytes.h"
#include "base/time.h"
#include "redis/cpu_clock.h"

struct lua_State;
struct lua_Debug;

namespace meridian::redis {

class LuaSandbox {
 public:
  static constexpr std::size_t kBytesMax = 32 << 20;

  LuaSandbox(Duration time, CpuClock clock);

  // In a new state. Errors of Lua in `body` end it, and are returned: of a table its field `err`.
  std::optional<Bytes> Run(const std::function<void(lua_State*)>& body);
  bool is_spent() const { return is_spent_; }
  Duration left() const;

  // Like lua_call with all results, for a C function that leaks or leaves a half-made module if an
  // allocation fails. The memory limit takes effect after it, so its arguments must bound it.
  static void CallUninterrupted(lua_State* lua, int arguments);

 private:
  static LuaSandbox& Of(lua_State* lua);
  static void* Allocate(void* self, void* block, std::size_t before, std::size_t after);
  static void Watch(lua_State* lua, lua_Debug*);

  lua_State* lua_ = nullptr;  // while it runs
  CpuClock clock_;
  Duration until_;
  std::size_t bytes_ = 0;
  bool is_spent_ = false;
  bool may_overdraw_ = false;
};

// Of a string or a number; empty for everything else.
ByteView TextAt(lua_State* lua, int index);
void PushText(lua_State* lua, ByteView text);
// Pushes the source text as a function, or raises an error.
void PushCompiled(lua_State* lua, ByteView text, const char* name);

}  // namespace meridian::redis
