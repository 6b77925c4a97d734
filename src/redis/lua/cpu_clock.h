// The clock of a script's backstop (redis/lua/script_budget.h). A server counts its thread's CPU
// time.

#pragma once

#include "base/time.h"

namespace meridian::redis {

using CpuClock = Duration (*)();

// For deterministic runs, in which scripts take no time.
inline Duration StoppedClock() {
  return {};
}

}  // namespace meridian::redis
