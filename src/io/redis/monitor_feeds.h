// Carries the lines of MONITOR from all connection loops to the monitors, in one order.
//
// Its lock is taken only while somebody monitors. A line waits here until the monitor's own loop
// takes it, and counts against the same limits as the messages that wait for a subscriber.

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "base/bytes.h"
#include "io/loop/connection_loops.h"

namespace meridian::io::redis {

class MonitorFeeds {
 public:
  // `budget` must outlive this object. `bytes_max` is the limit for each monitor.
  MonitorFeeds(SharedByteBudget& budget, std::size_t bytes_max)
      : budget_(budget), bytes_max_(bytes_max) {}

  bool has_any() const { return has_any_.load(std::memory_order_relaxed); }
  // `wake` is called when there is something new to take. It runs on any thread, under the lock.
  void Add(std::uint64_t id, std::function<void()> wake);
  void Remove(std::uint64_t id);
  void Tell(ByteView line);
  // Returns nothing once a line was dropped for lack of memory.
  std::optional<Bytes> Take(std::uint64_t id);

 private:
  struct Feed {
    std::function<void()> wake;
    Bytes lines;
    SharedByteBudget::Share share;
    bool has_missed = false;
  };

  SharedByteBudget& budget_;
  const std::size_t bytes_max_;
  std::atomic<bool> has_any_ = false;
  std::mutex mutex_;
  std::map<std::uint64_t, Feed> feeds_;
};

}  // namespace meridian::io::redis
