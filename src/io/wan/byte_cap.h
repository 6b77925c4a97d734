// How fast bytes may leave for another region: a token bucket that all connections there share.
//
//     ByteCap cap(20'000'000);                       bits a second; 0: as fast as they go
//     cap.SetShares(2);                              two gateways of this region share the cap
//     if (const auto size = cap.Take(now, left)) Write(size); else wait until cap.ReadyAt();
//
// The bucket holds what 50 ms bring. So within any second no more than 5 % beyond the cap leaves,
// and a process that is late by less than that loses nothing.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace meridian::io {

class ByteCap {
 public:
  using Clock = std::chrono::steady_clock;

  explicit ByteCap(std::uint64_t bits_per_second) { Set(bits_per_second); }

  // It holds from now on, also for a frame that has begun to leave.
  void Set(std::uint64_t bits_per_second) {
    all_bytes_per_second_ = static_cast<double>(bits_per_second) / 8;
    SetShares(shares_);
  }

  bool is_set() const { return all_bytes_per_second_ > 0; }
  // Of all that share it; 0: none.
  std::uint64_t bits_per_second() const {
    return static_cast<std::uint64_t>(all_bytes_per_second_ * 8);
  }
  // What leaves within this time at the pace of this process. Requires is_set().
  std::size_t BytesIn(std::chrono::milliseconds time) const {
    return static_cast<std::size_t>(bytes_per_second_ * static_cast<double>(time.count()) / 1000);
  }

  // So many processes share the cap, each with an equal part. Requires shares > 0.
  void SetShares(std::size_t shares) {
    shares_ = shares;
    bytes_per_second_ = all_bytes_per_second_ / static_cast<double>(shares);
  }

  // How many of `wanted` bytes may leave now; they count as sent. 0: none before ReadyAt().
  std::size_t Take(Clock::time_point now, std::size_t wanted);
  Clock::time_point ReadyAt() const { return ready_at_; }

 private:
  std::size_t shares_ = 1;
  double all_bytes_per_second_ = 0;
  double bytes_per_second_ = 0;
  double tokens_ = 0;
  Clock::time_point filled_at_{};
  Clock::time_point ready_at_{};
};

}  // namespace meridian::io
