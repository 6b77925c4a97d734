// How fast a connection has been taking messages lately.
//
// A link's queue is sized by this, so that a home's log never waits long behind rows, whatever
// loss has done to the rate. A queue that empties in time raises the rate, and so its own size. An
// idle link forgets, as TCP does.

#pragma once

#include <chrono>
#include <cmath>
#include <cstddef>

namespace meridian::io {

class SendRate {
 public:
  using Clock = std::chrono::steady_clock;

  void OnSent(Clock::time_point now, std::size_t bytes) {
    recent_bytes_ = RecentBytes(now) + static_cast<double>(bytes);
    updated_at_ = now;
  }
  // Returns what leaves in that time at the present rate.
  std::size_t BytesIn(Clock::time_point now, Clock::duration span) const {
    return static_cast<std::size_t>(RecentBytes(now) * (span / kMemory));
  }

 private:
  static constexpr std::chrono::duration<double> kMemory{0.5};

  double RecentBytes(Clock::time_point now) const {
    return recent_bytes_ * std::exp((updated_at_ - now) / kMemory);
  }

  double recent_bytes_ = 0;  // Each counts less by a factor of e for every kMemory of its age.
  Clock::time_point updated_at_;
};

}  // namespace meridian::io
