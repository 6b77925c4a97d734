#include "io/wan/compression_level.h"

#include <algorithm>
#include <array>

#include "io/compression/zstd_stream.h"

namespace meridian::io {

namespace {

constexpr std::array kSteps{1, 3, 6, 9};
constexpr std::chrono::seconds kBetween{5};

// The next of kSteps above (1) or below (-1).
int Step(int level, int direction) {
  const auto at = std::ranges::lower_bound(kSteps, level) - kSteps.begin() + direction;
  return kSteps[static_cast<std::size_t>(std::clamp<std::ptrdiff_t>(at, 0, kSteps.size() - 1))];
}

}  // namespace

int CompressionLevel::Setting() const {
  return rest_bytes_ == 0 ? level_ : kCheapestCompression;
}

void CompressionLevel::OnCompressed(Clock::time_point now, std::size_t plain_bytes,
                                    std::size_t bytes) {
  if (rest_bytes_ != 0) {
    rest_bytes_ -= std::min(rest_bytes_, plain_bytes);
    return;
  }
  sample_plain_bytes_ += plain_bytes;
  sample_bytes_ += bytes;
  if (sample_plain_bytes_ < kSampleBytes) return;
  gains_ = HasShrunk(sample_plain_bytes_, sample_bytes_);
  sample_plain_bytes_ = sample_bytes_ = 0;
  if (gains_) return;
  rest_bytes_ = kRestBytes;
  rest_until_ = now + kRestTime;
}

void CompressionLevel::Judge(Clock::time_point now, std::chrono::nanoseconds worked) {
  if (now >= rest_until_) rest_bytes_ = 0;
  const auto passed = now - judged_at_;
  if (passed < kBetween) return;
  const bool is_first = judged_at_ == Clock::time_point{};
  const double link = std::chrono::duration<double>(busy_) / passed;
  const double thread = std::chrono::duration<double>(worked - worked_before_) / passed;
  judged_at_ = now;
  busy_ = {};
  worked_before_ = worked;
  if (is_first) return;
  if (thread > 0.8) {
    level_ = Step(level_, -1);
  } else if (link < 0.5) {
    level_ = usual_;
  } else if (link > 0.9 && thread < 0.5 && gains_) {
    level_ = Step(level_, 1);
  }
}

}  // namespace meridian::io
