// A process's request counts, latencies and replication lag over the last 15 minutes, for the
// console's plots. GET /history shows it.
//
// Intervals are aligned to the wall clock, so those of different processes can be merged. An
// interval is left out if the process started during it or did not run in it. The memory is fixed
// at about 80 KB, plus the lag figures. All methods are thread-safe.

#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/time.h"

namespace meridian::io {

class History {
 public:
  static constexpr Duration kInterval = std::chrono::seconds(10);
  static constexpr std::uint32_t kIntervals = 90;

  explicit History(Moment start) : start_(start.wall), last_tick_(start) {}

  // Counts one answered request. Only the first call of an interval takes a lock.
  void AddRequest(WallTime now, std::optional<Duration> latency, bool failed);
  // Keeps the largest lag of the interval for each target region.
  void AddLag(WallTime now, const std::string& target, Duration lag);
  // Notes that the process is running. After a step of the wall clock, the history starts again.
  void Tick(Moment now);

  // Shows the `last` intervals that have ended, oldest first.
  std::string Json(WallTime now, std::uint32_t last) const;

 private:
  // There are eight buckets for each doubling, from 1 microsecond to 134 seconds.
  static constexpr std::size_t kBuckets = 200;

  struct Interval {
    std::atomic<std::int64_t> number = -1;  // It is counted from 1970.
    std::atomic<std::uint32_t> untimed = 0;
    std::atomic<std::uint32_t> errors = 0;
    std::array<std::atomic<std::uint32_t>, kBuckets> latencies{};
    std::map<std::string, std::int64_t> lag_ms;
  };

  Interval& Open(WallTime now);
  std::size_t SlotOf(std::int64_t number) const {
    return static_cast<std::size_t>(number) % intervals_.size();
  }

  mutable std::mutex mutex_;  // It guards whatever is not atomic, and the reuse of intervals.
  WallTime start_;
  Moment last_tick_;
  std::array<Interval, kIntervals + 1> intervals_;
};

}  // namespace meridian::io
