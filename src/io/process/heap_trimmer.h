// Gives the heap's free pages back to the system at intervals, in a process that has no memory
// budget and so no MemoryGovernor.
//
// By itself, glibc returns only the end of its heap. Each connection between gateways has a few MiB
// of compression state, and its successor seldom fits the same gap. Without a trim, a gateway would
// creep upwards with each reconnection, and would stay as large as its largest backlog made it.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>

namespace meridian::io {

class HeapTrimmer {
 public:
  // Pages that are used again must be faulted in, which is negligible at this interval.
  static constexpr std::chrono::seconds kUsualInterval{10};

  // It trims on the loop's thread. Destroy it only while the loop is not running.
  explicit HeapTrimmer(boost::asio::io_context& loop,
                       std::chrono::milliseconds interval = kUsualInterval);

 private:
  void Schedule();

  boost::asio::steady_timer timer_;
  const std::chrono::milliseconds interval_;
};

}  // namespace meridian::io
