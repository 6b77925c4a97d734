// How long things took lately: percentiles of the last five to ten seconds.
//
//     times.Add(now, 3ms);
//     times.Percentile(now, 99);    zero when nothing was added lately

#pragma once

#include "base/histogram.h"
#include "base/time.h"

namespace meridian {

class RecentTimes {
 public:
  void Add(Instant now, Duration took, std::uint64_t times = 1);
  Duration Percentile(Instant now, double percent);

 private:
  static constexpr Duration kSpan = std::chrono::seconds(5);
  void Follow(Instant now);

  Histogram present_;  // in microseconds
  Histogram former_;
  Instant began_{};  // of the present span
};

}  // namespace meridian
