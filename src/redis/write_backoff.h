// Slows a connection down while nodes refuse its writes as overloaded. A client of Redis expects to
// wait for a busy server, and does not repeat a write that failed.
//
//     SET a ──> overloaded, pause ──> SET a ──> overloaded, longer pause ──> SET a ──> OK

#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"

namespace meridian::redis {

class WriteBackoff {
 public:
  static constexpr Duration kPatience = std::chrono::seconds(30);

  // Begins a pause. Returns false instead once all writes have been refused for kPatience.
  bool PauseAfterRefusal(Instant now) {
    if (now - last_refusal_ > kPatience) OnTaken();
    last_refusal_ = now;
    refused_since_ = std::min(refused_since_, now);
    const Duration waited = now - refused_since_;
    if (waited >= kPatience) return false;
    paused_until_ = now + std::clamp(waited / 4, kShortestPause, kLongestPause);
    return true;
  }
  // A node has taken a write of this connection.
  void OnTaken() { refused_since_ = kNever; }
  void Tick(Instant now) {
    if (now >= paused_until_) paused_until_ = kNever;
  }

  // This is kNever between pauses.
  Instant paused_until() const { return paused_until_; }

 private:
  static constexpr Duration kShortestPause = std::chrono::milliseconds(5);
  static constexpr Duration kLongestPause = std::chrono::milliseconds(100);

  Instant refused_since_ = kNever;
  Instant last_refusal_{};
  Instant paused_until_ = kNever;
};

}  // namespace meridian::redis
