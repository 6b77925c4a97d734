#include "wan/shipping/send_order.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr std::array<std::int64_t, SendOrder::kLines> kPercent{0, 20, 6, 6, 6};

}  // namespace

std::size_t SendOrder::FirstOf(const Ready& ready) {
  return static_cast<std::size_t>(std::ranges::find(ready, true) - ready.begin());
}

std::optional<std::size_t> SendOrder::Choose(const Ready& ready) const {
  std::size_t chosen = FirstOf(ready);
  if (chosen == kLines) return std::nullopt;
  std::int64_t most = 0;
  for (std::size_t line = chosen + 1; line < kLines; ++line) {
    if (!ready[line] || earned_[line] <= most) continue;
    most = earned_[line];
    chosen = line;
  }
  return chosen;
}

void SendOrder::OnSent(std::size_t line, std::size_t bytes, const Ready& ready) {
  const auto sent = static_cast<std::int64_t>(bytes);
  for (std::size_t other = 0; other < kLines; ++other) {
    if (!ready[other]) earned_[other] = std::min<std::int64_t>(earned_[other], 0);
    if (ready[other] && other != line) earned_[other] += sent * kPercent[other];
  }
  if (line != FirstOf(ready)) earned_[line] -= 100 * sent;
}

}  // namespace meridian::wan
