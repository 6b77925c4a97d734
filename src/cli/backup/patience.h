// Repeats a step of a backup or restore for half a minute, so that a node may restart meanwhile.

#pragma once

#include <chrono>

#include "base/result.h"
#include "base/time.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {

// `once` returns a Result. kInvalidArgument is not tried again.
template <class Try>
auto Patiently(Try once) {
  const Instant until = io::Now().monotonic + std::chrono::seconds(30);
  for (;; io::SleepFor(std::chrono::milliseconds(100))) {
    auto result = once();
    if (result || result.error().code == ErrorCode::kInvalidArgument || io::Now().monotonic > until)
      return result;
  }
}

}  // namespace meridian::cli
