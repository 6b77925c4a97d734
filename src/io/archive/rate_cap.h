// Holds the threads of a tool to a number of bytes a second, all together.

#pragma once

#include <cstdint>
#include <mutex>

#include "base/time.h"

namespace meridian::io {

class RateCap {
 public:
  // A rate of 0 caps nothing.
  explicit RateCap(std::uint64_t bytes_per_second = 0) : bytes_per_second_(bytes_per_second) {}

  // Counts the bytes, and returns how long their thread must wait. A pause saves up no allowance.
  Duration Charge(Instant now, std::size_t bytes);
  // Counts the bytes, and waits.
  void Pace(std::size_t bytes);

 private:
  const std::uint64_t bytes_per_second_;
  std::mutex mutex_;
  Instant paid_until_;
};

}  // namespace meridian::io
