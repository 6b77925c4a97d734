// A thread's CPU time, for code that asks every microsecond or so.
//
// The kernel's clock costs a system call. So for a moment after each reading, the thread is taken
// to be running. The next reading corrects that, and the errors do not add up.

#pragma once

#include <algorithm>
#include <chrono>

#include "io/loop/clocks.h"

namespace meridian::io {

class CheapThreadClock {
 public:
  // Returns whether it has read the kernel's clock. Call this on one thread only.
  bool Advance() {
    const auto now = std::chrono::steady_clock::now();
    const bool is_due = now - read_at_ >= kBetweenReadings;
    if (is_due) {
      read_at_ = now;
      read_ = ThreadTime();
    }
    time_ = std::max(time_, read_ + (now - read_at_));
    return is_due;
  }
  // It never falls.
  Duration time() const { return std::chrono::duration_cast<Duration>(time_); }

 private:
  static constexpr std::chrono::microseconds kBetweenReadings{200};

  std::chrono::steady_clock::time_point read_at_;
  std::chrono::nanoseconds read_{};
  std::chrono::nanoseconds time_{};
};

}  // namespace meridian::io
