#include "redis/running_keys.h"

#include <algorithm>

namespace meridian::redis {

namespace {

// An idle connection keeps no room for more.
constexpr std::size_t kIdleLanesMax = 64;

}  // namespace

bool RunningKeys::Take(Use use, const std::vector<Lane>& lanes) {
  if (all_ || (use == Use::kAllKeys && running_ != 0)) return false;
  if (use == Use::kNoKeys && !lanes_.empty()) return false;
  const auto is_taken = [&](Lane lane) { return std::ranges::binary_search(lanes_, lane); };
  if (std::ranges::any_of(lanes, is_taken)) return false;
  ++running_;
  all_ = use == Use::kAllKeys;
  for (const Lane lane : lanes) {
    const auto at = std::ranges::lower_bound(lanes_, lane);
    if (at == lanes_.end() || *at != lane) lanes_.insert(at, lane);
  }
  return true;
}

void RunningKeys::GiveBack(const std::vector<Lane>& lanes) {
  --running_;
  all_ = false;
  for (auto lane = lanes.rbegin(); lane != lanes.rend(); ++lane) {
    const auto at = std::ranges::lower_bound(lanes_, *lane);
    if (at != lanes_.end() && *at == *lane) lanes_.erase(at);
  }
  if (running_ == 0 && lanes_.capacity() > kIdleLanesMax) lanes_.shrink_to_fit();
}

}  // namespace meridian::redis
