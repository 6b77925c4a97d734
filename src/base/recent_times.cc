#include "base/recent_times.h"

#include <algorithm>

namespace meridian {

void RecentTimes::Follow(Instant now) {
  if (now - began_ < kSpan) return;
  former_ = now - began_ < 2 * kSpan ? std::exchange(present_, {}) : Histogram();
  if (now - began_ >= 2 * kSpan) present_ = {};
  began_ = now;
}

void RecentTimes::Add(Instant now, Duration took, std::uint64_t times) {
  Follow(now);
  present_.Add(static_cast<std::uint64_t>(std::max<Duration::rep>(took.count(), 0)), times);
}

Duration RecentTimes::Percentile(Instant now, double percent) {
  Follow(now);
  Histogram both = present_;
  both.Merge(former_);
  return Duration(static_cast<Duration::rep>(both.Percentile(percent)));
}

}  // namespace meridian
