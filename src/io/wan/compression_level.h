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

#pragma once

#include <chrono>

namespace meridian::io {

class CompressionLevel {
 public:
  using Clock = std::chrono::steady_clock;

  explicit CompressionLevel(int usual) : usual_(usual), level_(usual) {}

  int level() const { return level_; }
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
};

}  // namespace meridian::io
