#include "io/wan/compression_level.h"

#include <algorithm>
#include <array>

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

void CompressionLevel::Judge(Clock::time_point now, std::chrono::nanoseconds worked) {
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
  } else if (link > 0.9 && thread < 0.5) {
    level_ = Step(level_, 1);
  }
}

}  // namespace meridian::io
