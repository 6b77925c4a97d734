// How many requests for pages may be under way to one region, and how far apart they leave.
//
//     if (now >= window.NextRequestAt(under_way)) request = window.OnRequest(now);
//     window.OnAnswer(now, request, bytes);
//
// Each answer measures a rate: that of the answers which came while its request was out. The window
// holds one and a half of the shortest round trips at that rate. So it grows while answers come as
// quickly as ever, and stops once they queue, be it for the link, a disk or a CPU.

#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace meridian::local {

class FillWindow {
 public:
  static constexpr std::size_t kRequestsMin = 2;
  static constexpr std::size_t kBytesMax = std::size_t{6} << 20;
  // An answer is expected to have this size, or that of the largest recent one.
  static constexpr std::size_t kPageBytes = std::size_t{128} << 10;

  // This is what had arrived when a request left.
  struct Request {
    Instant sent_at{};
    std::uint64_t answers = 0;
    std::uint64_t bytes = 0;
    bool is_repeated = false;
  };

  FillWindow() = default;
  explicit FillWindow(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // Returns kNever while the window is full.
  Instant NextRequestAt(std::size_t under_way) const;
  Request OnRequest(Instant now);
  // Requires a request that was sent only once, because otherwise its round trip is unknown.
  void OnAnswer(Instant now, const Request& request, std::size_t bytes);
  void OnTimeout() { limit_ = kRequestsMin; }

  std::size_t limit() const { return limit_; }
  // So many answers are expected to fit into its bytes.
  std::size_t memory_limit() const { return bytes_max_ / expected_bytes_; }

 private:
  std::size_t bytes_max_ = kBytesMax;
  std::size_t limit_ = kRequestsMin;
  std::size_t expected_bytes_ = kPageBytes;
  Duration shortest_round_trip_ = Duration::max();
  Instant last_request_at_{};
  bool has_answer_ = false;  // One has come since the last request.
  std::uint64_t answers_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace meridian::local
