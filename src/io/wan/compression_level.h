// How hard to compress: as hard as this process has time for while everybody waits for the link.
//
//     link           process           level
//     always busy    half idle         a step up:     1, 3, 6, 9
//     any            hardly idle       a step down
//     often idle     any               back to 3
//
// Judged every few seconds, for a change costs the history that the next batches would have gained
// from. Level 9 leaves a tenth less to be sent than 3, and takes four times as long
// (docs/adr/0018-links.md).
//
// Whatever the level, a sample of frames that shrinks by less than a sixteenth begins a rest:
// frames get zstd's cheapest setting until so many bytes or seconds have passed, and the next
// sample begins.

#pragma once

#include <chrono>
#include <cstddef>

namespace meridian::io {

class CompressionLevel {
 public:
  using Clock = std::chrono::steady_clock;

  // A sample is as long as zstd's history, so that it finds whatever repeats within that.
  static constexpr std::size_t kSampleBytes = std::size_t{1} << 20;
  static constexpr std::size_t kRestBytes = 32 * kSampleBytes;
  static constexpr std::chrono::seconds kRestTime{2};

  explicit CompressionLevel(int usual) : usual_(usual), level_(usual) {}

  // The level for data that compresses.
  int level() const { return level_; }
  // What the next frame is to be compressed with.
  int Setting() const;
  void OnCompressed(Clock::time_point now, std::size_t plain_bytes, std::size_t bytes);
  // A frame begins to leave, and has left.
  void OnBegin(Clock::time_point now) { begun_ = now; }
  void OnEnd(Clock::time_point now) { busy_ += now - begun_; }
  // Before a frame is compressed; `worked`: processor time of this thread since it started.
  void Judge(Clock::time_point now, std::chrono::nanoseconds worked);

 private:
  int usual_;
  int level_;
  Clock::time_point begun_{};
  Clock::duration busy_{};
  Clock::time_point judged_at_{};
  std::chrono::nanoseconds worked_before_{};
  std::size_t sample_plain_bytes_ = 0;
  std::size_t sample_bytes_ = 0;
  bool gains_ = true;  // The last sample has shrunk enough.
  std::size_t rest_bytes_ = 0;
  Clock::time_point rest_until_{};
};

}  // namespace meridian::io
