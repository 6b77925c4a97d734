#include "io/loop/clocks.h"

#include <algorithm>
#include <ctime>

#include "base/check.h"

namespace meridian::io {

// A lease must run out while its machine is suspended, and steady_clock stands still then.
Moment Now() {
  timespec boot{};
  MERIDIAN_CHECK(clock_gettime(CLOCK_BOOTTIME, &boot) == 0);
  const auto steady = std::chrono::seconds(boot.tv_sec) + std::chrono::nanoseconds(boot.tv_nsec);
  const auto system = std::chrono::system_clock::now().time_since_epoch();
  return {Instant(std::chrono::duration_cast<Duration>(steady)),
          WallTime(std::chrono::duration_cast<Duration>(system))};
}

std::chrono::nanoseconds ThreadTime() {
  timespec time{};
  MERIDIAN_CHECK(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) == 0);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

std::chrono::steady_clock::time_point SteadyTime(Instant instant) {
  MERIDIAN_CHECK(instant != kNever);
  const Instant now = Now().monotonic;
  return std::chrono::steady_clock::now() + (std::max(instant, now) - now);
}

}  // namespace meridian::io
