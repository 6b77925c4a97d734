// Bytes a second over the last ten seconds, of a count that only grows.
//
//     rate.Sample(now, received_in_all);    each second
//     rate.PerSecond();

#pragma once

#include <cstdint>
#include <deque>

#include "base/time.h"

namespace meridian::wan {

class ByteRate {
 public:
  void Sample(Instant now, std::uint64_t total) {
    samples_.push_back({now, total});
    while (samples_.size() > 2 && now - samples_.front().at > kSpan) samples_.pop_front();
  }
  std::uint64_t PerSecond() const {
    if (samples_.size() < 2) return 0;
    const Duration took = samples_.back().at - samples_.front().at;
    if (took <= Duration{}) return 0;
    const auto bytes = static_cast<double>(samples_.back().total - samples_.front().total);
    return static_cast<std::uint64_t>(bytes / std::chrono::duration<double>(took).count());
  }

 private:
  static constexpr Duration kSpan = std::chrono::seconds(10);
  struct Sampled {
    Instant at;
    std::uint64_t total = 0;
  };
  std::deque<Sampled> samples_;
};

}  // namespace meridian::wan
