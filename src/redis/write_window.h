// Limits the bytes that a connection's writes have on their way, so that a long pipeline waits in
// its socket. In the nodes' queues each write would use up its own timeout.
//
// This is congestion control by delay. The window grows while it is in use and answers come nearly
// as fast as they ever have. Late answers and failures halve it in each round trip.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "base/time.h"

namespace meridian::redis {

class WriteWindow {
 public:
  static constexpr std::size_t kBytesLeast = std::size_t{32} << 10;
  static constexpr std::size_t kBytesAtFirst = std::size_t{256} << 10;
  static constexpr Duration kQueueingMax = std::chrono::milliseconds(100);

  // A write of any size may leave while it is open.
  bool IsOpen() const { return in_flight_ < size_; }
  void OnSent(std::size_t bytes) { in_flight_ += bytes; }

  void OnDone(std::size_t bytes, Duration took) {
    fastest_ = std::min(fastest_, took);
    if (took - fastest_ > kQueueingMax) return OnCongestion(bytes);
    if (2 * in_flight_ > size_) size_ += bytes / 4;
    in_flight_ -= bytes;
  }
  void OnCongestion(std::size_t bytes) {
    size_ -= std::min(size_ - kBytesLeast, bytes / 2);
    in_flight_ -= bytes;
  }

 private:
  std::size_t size_ = kBytesAtFirst;
  std::size_t in_flight_ = 0;
  Duration fastest_ = Duration::max();
};

}  // namespace meridian::redis
