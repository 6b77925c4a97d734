// How busy one thread is, by the CPU time that it has used. That thread takes the samples, and any
// may read the figures.

#pragma once

#include <atomic>
#include <chrono>
#include <deque>

#include "base/time.h"

namespace meridian::io {

class ThreadLoad {
 public:
  static constexpr Duration kWindow = std::chrono::seconds(10);

  // `used` is the thread's CPU time since it began.
  void Sample(Instant now, Duration used) {
    samples_.push_back({now, used});
    while (samples_.size() > 1 && now - samples_[1].at >= kWindow) samples_.pop_front();
    const Reading& first = samples_.front();
    used_ = used;
    if (now > first.at) percent_ = static_cast<int>(100 * (used - first.used) / (now - first.at));
  }

  Duration used() const { return used_; }
  // Returns the share of the last kWindow in which it ran, or 0 before the second sample.
  int percent() const { return percent_; }

 private:
  struct Reading {
    Instant at;
    Duration used;
  };

  std::deque<Reading> samples_;
  std::atomic<Duration> used_{};
  std::atomic<int> percent_ = 0;
};

}  // namespace meridian::io
