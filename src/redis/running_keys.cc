#include "redis/running_keys.h"

#include <algorithm>

namespace meridian::redis {

bool RunningKeys::Take(Use use, const std::vector<Bytes>& keys) {
  if (all_ || (use == Use::kAllKeys && running_ != 0)) return false;
  if (use == Use::kNoKeys && !keys_.empty()) return false;
  const bool is_free = std::ranges::all_of(keys, [&](const Bytes& key) {
    const auto at = keys_.find(key);
    return at == keys_.end() || (use == Use::kReads && at->second != kWritten);
  });
  if (!is_free) return false;
  ++running_;
  all_ = use == Use::kAllKeys;
  for (const Bytes& key : keys) {
    int& readers = keys_[key];
    readers = use == Use::kWrites ? kWritten : readers + 1;
  }
  return true;
}

void RunningKeys::GiveBack(Use use, const std::vector<Bytes>& keys) {
  --running_;
  all_ = false;
  for (const Bytes& key : keys) {
    const auto at = keys_.find(key);
    if (at == keys_.end()) continue;  // a key that the command names twice
    if (use == Use::kWrites || --at->second == 0) keys_.erase(at);
  }
}

}  // namespace meridian::redis
