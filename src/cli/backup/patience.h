// Repeats a step of a backup or restore for half a minute, so that a node may restart meanwhile.

#pragma once

#include <chrono>
#include <functional>

#include "base/result.h"
#include "base/time.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {

// A region gets so long to receive what the others have, before it is read.
inline constexpr Duration kCatchUpPatience = std::chrono::seconds(8);

// `once` returns a Result. kInvalidArgument is not tried again, nor is anything once `is_hopeless`.
// The time counts from the first failure, since a large partition may take longer by itself.
template <class Try>
auto Patiently(Try once, const std::function<bool()>& is_hopeless = {}) {
  for (Instant until = kNever;; io::SleepFor(std::chrono::milliseconds(100))) {
    auto result = once();
    const Instant now = io::Now().monotonic;
    if (result || result.error().code == ErrorCode::kInvalidArgument || now > until ||
        (is_hopeless && is_hopeless())) {
      return result;
    }
    if (until == kNever) until = now + std::chrono::seconds(30);
  }
}

}  // namespace meridian::cli
