// How fast a region sends pages, or old rows to one that joins: as fast as its own clients do not
// feel.
//
//     beat: their p99 is as usual           a quarter faster
//     beat: it is twice the usual           half as fast
//     beat: there are no clients            as fast as it may
//
// What is usual is learned while nobody is filled. Filling that has been slowed down as far as it
// may be is not what makes clients wait, and then what they see counts as usual.

#pragma once

#include <cstdint>

#include "base/time.h"

namespace meridian::wan {

class FillPace {
 public:
  static constexpr std::uint64_t kLeast = 1'000'000;  // bytes a second
  static constexpr std::uint64_t kFirst = 16'000'000;
  static constexpr std::uint64_t kMost = 400'000'000;

  // Each second: the 99th percentile of what clients' requests took lately; zero without clients.
  void OnBeat(Duration p99, bool is_filling);
  std::uint64_t bytes_per_second() const { return rate_; }

 private:
  Duration usual_{};
  std::uint64_t rate_ = kFirst;
};

}  // namespace meridian::wan
