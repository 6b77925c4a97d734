// Limits the bytes that a connection's writes have on their way, so that a long pipeline waits in
// its socket. In the nodes' queues each write would use up its own timeout.
//
// This is congestion control by delay. The window grows while it is in use and answers come nearly
// as fast as they ever have. Late answers and failures halve it in each round trip. The connections
// of one thread share their first window, or hundreds of them would flood the node before any
// answer came.
//
// Writes that leave together return together, so their round trip includes their own queue. If the
// first one is long, the least window is therefore sent once, to measure the way without a queue.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>

#include "base/time.h"

namespace meridian::redis {

class WriteWindow {
 public:
  static constexpr std::size_t kBytesLeast = std::size_t{32} << 10;
  static constexpr std::size_t kBytesLeastBesideOthers = std::size_t{4} << 10;
  static constexpr std::size_t kBytesAtFirst = std::size_t{256} << 10;
  static constexpr Duration kQueueingMax = std::chrono::milliseconds(100);
  // A longer round trip has a queue in it, even if the connection has never seen a shorter one.
  static constexpr Duration kRoundTripMax = std::chrono::milliseconds(500);

  explicit WriteWindow(std::shared_ptr<std::size_t> all_in_flight)
      : all_in_flight_(std::move(all_in_flight)) {}
  WriteWindow(const WriteWindow&) = delete;
  WriteWindow& operator=(const WriteWindow&) = delete;
  ~WriteWindow() { Release(in_flight_); }

  // A write of any size may leave while it is open.
  bool IsOpen() const {
    return in_flight_ < UsableBytes() && (until_measured_ == 0 || in_flight_ < kBytesLeast);
  }
  void OnSent(std::size_t bytes) {
    in_flight_ += bytes;
    *all_in_flight_ += bytes;
  }

  void OnDone(std::size_t bytes, Duration took) {
    fastest_ = std::min(fastest_, took);
    if (took - fastest_ > kQueueingMax) return OnCongestion(bytes);
    const bool is_first = !std::exchange(has_round_trip_, true);
    if (is_first && took > kQueueingMax && in_flight_ > 2 * kBytesLeast)
      until_measured_ = in_flight_ + 1;
    if (2 * in_flight_ > UsableBytes()) size_ += bytes / 4;
    Release(bytes);
  }
  void OnCongestion(std::size_t bytes) {
    size_ -= std::min(size_ - kBytesLeast, bytes / 2);
    Release(bytes);
  }

 private:
  std::size_t UsableBytes() const {
    const std::size_t of_others = *all_in_flight_ - in_flight_;
    return size_ - std::min(of_others, std::min(size_, kBytesAtFirst) - kBytesLeastBesideOthers);
  }
  void Release(std::size_t bytes) {
    in_flight_ -= bytes;
    *all_in_flight_ -= bytes;
    until_measured_ -= std::min(until_measured_, bytes);
  }

  const std::shared_ptr<std::size_t> all_in_flight_;
  std::size_t size_ = kBytesAtFirst;
  std::size_t in_flight_ = 0;
  Duration fastest_ = kRoundTripMax;
  bool has_round_trip_ = false;
  // Once so many more bytes are answered, one of them has left with the least window.
  std::size_t until_measured_ = 0;
};

}  // namespace meridian::redis
