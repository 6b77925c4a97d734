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
  static constexpr Duration kLuaTimeMax = std::chrono::seconds(2);
  static constexpr Duration kTimeMax = std::chrono::seconds(10);

  Duration time() const { return lua_time + command_time; }
  // Larger backlogs fit into a larger node, and one script has to be able to clear them.
  Duration lua_time_max() const {
    return kLuaTimeMax + (kTimeMax - kLuaTimeMax) * static_cast<int>(limits.growth) /
                             static_cast<int>(CommandLimits::kFullGrowth);
  }
  // Only a transaction of many scripts gets more steps there, so an endless one is stopped as soon.
  std::uint64_t all_steps_max() const {
    return kStepsMax + 4 * kStepsMax * limits.growth / CommandLimits::kFullGrowth;
  }
  bool HasTooManySteps() const {
    return steps - earlier_steps > kStepsMax || steps > all_steps_max();
  }
  bool IsSpent() const {
    return HasTooManySteps() || lua_time > lua_time_max() || time() > kTimeMax;
  }
  Bytes WhyStopped() const {
    const auto needed = [](const Bytes& what) {
      return "ERR the script has needed more than " + what +
             ", and was stopped; nothing was written";
    };
    if (HasTooManySteps()) {
      return steps - earlier_steps > kStepsMax
                 ? OverLimit(needed("100 million steps"))
                 : limits.Exceeded(needed(std::to_string(all_steps_max() / 1'000'000) +
                                          " million steps with those before it"));
    }
    if (time() > kTimeMax) return OverLimit(needed("10 s of CPU"));
    return limits.Exceeded(needed(IsSpent()
                                      ? std::to_string(Milliseconds(lua_time_max())) + " ms of CPU"
                                      : MebibytesText(limits.script_memory())));
  }

  std::uint64_t steps = 0;
  Duration lua_time{};
  Duration command_time{};  // This is the server's own work inside redis.call.
  CommandLimits limits{};
  std::uint64_t earlier_steps = 0;  // The transaction's earlier scripts have taken these.
};

}  // namespace meridian::redis
