#include "io/archive/rate_cap.h"

#include <algorithm>

#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::io {

Duration RateCap::Charge(Instant now, std::size_t bytes) {
  if (bytes_per_second_ == 0) return {};
  const std::chrono::duration<double> cost(static_cast<double>(bytes) /
                                           static_cast<double>(bytes_per_second_));
  const std::scoped_lock lock(mutex_);
  paid_until_ = std::max(paid_until_, now) + std::chrono::round<Duration>(cost);
  return paid_until_ - now;
}

void RateCap::Pace(std::size_t bytes) {
  if (bytes_per_second_ != 0) SleepFor(Charge(Now().monotonic, bytes));
}

}  // namespace meridian::io
