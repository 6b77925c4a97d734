// How much the scripts of one transaction may compute (docs/adr/0050-counted-work.md).
//
// The limit is on steps, which are the same on every machine. A step is an instruction of Lua, or
// about as much work in a library. The commands that a script calls have the transaction's limits
// of rows and bytes. CPU time is only a backstop for work that cannot be counted, such as comparing
// long strings.

#pragma once

#include <chrono>
#include <cstdint>

#include "base/bytes.h"
#include "base/command_limits.h"
#include "base/time.h"

namespace meridian::redis {

struct ScriptBudget {
  static constexpr std::uint64_t kStepsMax = 100'000'000;
  // Release 0.3 limited only the time, and whatever it ran must keep running.
  static constexpr Duration kAlwaysGranted = std::chrono::milliseconds(200);
  static constexpr Duration kLuaTimeMax = std::chrono::seconds(2);
  static constexpr Duration kTimeMax = std::chrono::seconds(10);

  Duration time() const { return lua_time + command_time; }
  bool IsSpent() const {
    return (steps > kStepsMax && time() > kAlwaysGranted) || lua_time > kLuaTimeMax ||
           time() > kTimeMax;
  }
  Bytes WhyStopped() const {
    const Bytes tail = ", and was stopped; nothing was written";
    if (IsSpent())
      return OverLimit("ERR the script has needed more than 100 million steps or 2 s of CPU" +
                       tail);
    return limits.Exceeded("ERR the script has needed more than " +
                           MebibytesText(limits.script_memory()) + tail);
  }

  std::uint64_t steps = 0;
  Duration lua_time{};
  Duration command_time{};  // This is the server's own work inside redis.call.
  CommandLimits limits{};
};

}  // namespace meridian::redis
