#include "io/history/history.h"

#include <algorithm>
#include <bit>
#include <nlohmann/json.hpp>

namespace meridian::io {
namespace {

constexpr Duration kClockStep = std::chrono::seconds(1);
constexpr std::size_t kBucketsPerDoubling = 8;

std::int64_t IntervalAt(WallTime time) {
  return time.time_since_epoch() / History::kInterval;
}

std::size_t LatencyBucket(Duration latency) {
  const auto value = static_cast<std::uint64_t>(std::max<std::int64_t>(latency.count(), 0));
  const auto shift = static_cast<std::size_t>(std::bit_width(value / (2 * kBucketsPerDoubling)));
  return shift * kBucketsPerDoubling + (value >> shift);
}

// Returns the bucket's exclusive upper bound, in microseconds.
std::uint64_t LatencyBound(std::size_t bucket) {
  const std::size_t shift = std::max<std::size_t>(bucket / kBucketsPerDoubling, 1) - 1;
  return (bucket - shift * kBucketsPerDoubling + 1) << shift;
}

}  // namespace

History::Interval& History::Open(WallTime now) {
  const std::int64_t number = IntervalAt(now);
  Interval& interval = intervals_[SlotOf(number)];
  if (interval.number == number) return interval;
  const std::lock_guard lock(mutex_);
  if (interval.number == number) return interval;
  interval.untimed = 0;
  interval.errors = 0;
  for (auto& count : interval.latencies) count = 0;
  interval.lag_ms.clear();
  interval.number = number;
  return interval;
}

void History::AddRequest(WallTime now, std::optional<Duration> latency, bool failed) {
  Interval& interval = Open(now);
  ++(latency ? interval.latencies[std::min(LatencyBucket(*latency), kBuckets - 1)]
             : interval.untimed);
  if (failed) ++interval.errors;
}

void History::AddLag(WallTime now, const std::string& target, Duration lag) {
  Interval& interval = Open(now);
  const std::lock_guard lock(mutex_);
  std::int64_t& largest = interval.lag_ms[target];
  largest = std::max(largest, Milliseconds(lag));
}

void History::Tick(Moment now) {
  Open(now.wall);
  const std::lock_guard lock(mutex_);
  const Duration step = (now.wall - last_tick_.wall) - (now.monotonic - last_tick_.monotonic);
  last_tick_ = now;
  if (std::chrono::abs(step) <= kClockStep) return;
  start_ = now.wall;
  for (Interval& interval : intervals_) interval.number = -1;
}

std::string History::Json(WallTime now, std::uint32_t last) const {
  using nlohmann::json;
  const std::lock_guard lock(mutex_);
  const std::int64_t end = IntervalAt(now);
  const std::int64_t first = std::max(end - std::min(last, kIntervals), IntervalAt(start_) + 1);
  json shown = json::array();
  for (std::int64_t number = first; number < end; ++number) {
    const Interval& interval = intervals_[SlotOf(number)];
    if (interval.number != number) continue;
    std::uint64_t requests = interval.untimed;
    json latencies = json::object();
    for (std::size_t bucket = 0; bucket < kBuckets; ++bucket) {
      const std::uint32_t count = interval.latencies[bucket];
      requests += count;
      if (count != 0) latencies[std::to_string(LatencyBound(bucket))] = count;
    }
    shown.push_back({{"start_ms", Milliseconds(number * kInterval)},
                     {"requests", requests},
                     {"errors", interval.errors.load()},
                     {"latency_us", std::move(latencies)},
                     {"lag_ms", interval.lag_ms}});
  }
  const json page{{"end_ms", Milliseconds(end * kInterval)}, {"intervals", std::move(shown)}};
  return page.dump() + '\n';
}

}  // namespace meridian::io
