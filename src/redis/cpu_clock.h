// The clock that limits scripts. A server counts its thread's CPU time, so that a busy machine
// stops no script.

#pragma once

#include "base/time.h"

namespace meridian::redis {

using CpuClock = Duration (*)();

// For deterministic runs, in which scripts take no time.
inline Duration StoppedClock() {
  return {};
}

}  // namespace meridian::redis
