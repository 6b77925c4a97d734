#include "wan/lifecycle/fill_pace.h"

#include <algorithm>

namespace meridian::wan {
namespace {

// Below this nobody tells slow from slower.
constexpr Duration kUnfelt = std::chrono::milliseconds(1);

}  // namespace

void FillPace::OnBeat(Duration p99, bool is_filling) {
  if (!is_filling) {
    usual_ = usual_ == Duration{} ? p99 : (3 * usual_ + p99) / 4;
    rate_ = kFirst;
  }
  if (p99 == Duration{}) rate_ = kMost;
  if (!is_filling || p99 == Duration{}) return;
  if (usual_ == Duration{}) usual_ = p99;
  if (p99 <= 2 * usual_ + kUnfelt) {
    rate_ = std::min(rate_ + rate_ / 4, kMost);
  } else if (rate_ > kLeast) {
    rate_ = std::max(rate_ / 2, kLeast);
  } else {
    usual_ = p99;
  }
}

}  // namespace meridian::wan
