#include "redis/running_keys.h"

#include <algorithm>

namespace meridian::redis {

bool RunningKeys::Take(Use use, const std::vector<Bytes>& keys) {
  if (all_ || (use == Use::kAllKeys && running_ != 0)) return false;
  if (use == Use::kNoKeys && !keys_.empty()) return false;
  if (std::ranges::any_of(keys, [&](const Bytes& key) { return keys_.contains(key); }))
    return false;
  ++running_;
  all_ = use == Use::kAllKeys;
  keys_.insert(keys.begin(), keys.end());
  return true;
}

void RunningKeys::GiveBack(const std::vector<Bytes>& keys) {
  --running_;
  all_ = false;
  for (const Bytes& key : keys) keys_.erase(key);
}

}  // namespace meridian::redis
