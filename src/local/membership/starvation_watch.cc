#include "local/membership/starvation_watch.h"

#include <algorithm>
#include <utility>

namespace meridian::local {
namespace {

// This is no multiple of the 100 ms in which a cgroup's CPU quota is renewed.
constexpr Duration kBetweenCalmSamples = std::chrono::milliseconds(430);
constexpr Duration kBetweenSamples = std::chrono::milliseconds(10);
constexpr Duration kStallLeast = std::chrono::milliseconds(15);
constexpr Duration kStarvationWindow = std::chrono::seconds(1);
constexpr int kLostPercentOfABadWindow = 70;
constexpr unsigned kBadWindowsToStarve = 2;
// A node looks well once its partitions are gone, so it must not take them back soon.
constexpr Duration kStarvedAtLeast = std::chrono::seconds(30);

}  // namespace

void StarvationWatch::Tick(Moment now) {
  if (next_ != kNever && now.monotonic < next_) return;
  const Duration late = next_ == kNever ? Duration{} : now.monotonic - next_;
  const Duration cpu_before = std::exchange(cpu_time_, CpuTime());
  if (window_began_ != kNever) {
    const Duration lost = late - (cpu_time_ - cpu_before);
    if (lost >= kStallLeast) lost_ += lost;
    if (now.monotonic - window_began_ >= kStarvationWindow) Judge(now.monotonic);
  } else if (late >= kStallLeast) {
    window_began_ = now.monotonic;
  }
  is_starved_ = now.monotonic < starved_until_;
  next_ = now.monotonic + (window_began_ == kNever ? kBetweenCalmSamples : kBetweenSamples);
}

void StarvationWatch::Judge(Instant now) {
  const bool is_bad =
      100 * std::exchange(lost_, {}) >= kLostPercentOfABadWindow * (now - window_began_);
  bad_windows_ = is_bad ? std::min(bad_windows_ + 1, kBadWindowsToStarve) : 0;
  if (bad_windows_ == kBadWindowsToStarve) starved_until_ = now + kStarvedAtLeast;
  window_began_ = is_bad ? now : kNever;
}

void StarvationWatch::Describe(Moment, api::Report& report) const {
  report.Show({"starved"}, is_starved_);
  report.Gauge("starved", "1 while this node gets too little CPU time to serve as a sequencer.",
               is_starved_ ? 1U : 0U);
}

}  // namespace meridian::local
