// Tells who was refused, and why, without letting him fill the log.
//
//     refusals.Tell("http", "10.0.0.9:51234", "the access token of \"web\" has ended");
//
// The same thing of the same host is told once a minute, and at most 64 things a minute. Any thread
// may tell.

#pragma once

#include <chrono>
#include <mutex>
#include <set>
#include <string>

#include "base/ports.h"

namespace meridian::io {

class RefusalLog {
 public:
  explicit RefusalLog(Log& log) : log_(log) {}

  // `door`: which listener; `who`: an address, of which the port does not count.
  void Tell(const std::string& door, const std::string& who, const std::string& why);

 private:
  using Clock = std::chrono::steady_clock;

  Log& log_;
  std::mutex mutex_;
  std::set<std::string> told_;
  Clock::time_point since_;
  std::uint64_t untold_ = 0;
};

}  // namespace meridian::io
