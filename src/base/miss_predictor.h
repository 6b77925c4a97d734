// Predicts whether a row is in memory, so that a cold store does not look each one up twice: once
// in vain on the deciding thread, and again on a reader (docs/adr/0042-no-waiting-for-the-disk.md).
//
//     if (predictor.SkipsProbe()) ...       the row goes to a reader at once
//     else predictor.OnProbe(Find(key));
//
// A wrong prediction costs a trip to a reader thread, and never changes a result. A few rows are
// probed all the same, which shows when the store has become warm.

#pragma once

#include <bit>
#include <cstdint>

namespace meridian {

class MissPredictor {
 public:
  // A store counts as cold while so many of the last 16 probes have missed.
  static constexpr int kMissesOfAColdStore = 12;
  static constexpr unsigned kReadsPerProbe = 32;

  bool SkipsProbe() {
    return std::popcount(misses_) >= kMissesOfAColdStore && ++reads_ % kReadsPerProbe != 0;
  }
  void OnProbe(bool has_hit) {
    misses_ = static_cast<std::uint16_t>((unsigned{misses_} << 1U) | (has_hit ? 0U : 1U));
  }

 private:
  std::uint16_t misses_ = 0;  // The lowest bit is that of the latest probe.
  unsigned reads_ = 0;
};

}  // namespace meridian
