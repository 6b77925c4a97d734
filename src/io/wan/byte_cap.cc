#include "io/wan/byte_cap.h"

#include <algorithm>

namespace meridian::io {

namespace {

using Seconds = std::chrono::duration<double>;

constexpr double kBucketSeconds = 0.05;
// Fewer are not worth a call of the system, unless there are no more to send.
constexpr double kLeastSeconds = 0.005;

}  // namespace

std::size_t ByteCap::Take(Clock::time_point now, std::size_t wanted) {
  if (!is_set()) return wanted;
  const double earned = Seconds(now - filled_at_).count() * bytes_per_second_;
  tokens_ = std::min(tokens_ + earned, kBucketSeconds * bytes_per_second_);
  filled_at_ = now;
  const double least =
      std::min(static_cast<double>(wanted), std::max(1.0, kLeastSeconds * bytes_per_second_));
  if (tokens_ < least) {
    const Seconds wait((least - tokens_) / bytes_per_second_);
    ready_at_ = now + std::chrono::ceil<Clock::duration>(wait);
    return 0;
  }
  const std::size_t size = std::min(wanted, static_cast<std::size_t>(tokens_));
  tokens_ -= static_cast<double>(size);
  return size;
}

}  // namespace meridian::io
