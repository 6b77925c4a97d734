// What the Redis connections of all threads share with the SentinelDriver.

#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>

#include "io/loop/published.h"
#include "redis/sentinel/sentinel_referrals.h"

namespace meridian::io::redis {

class SentinelDesk {
 public:
  using Referrals = meridian::redis::SentinelReferrals;

  // Calls `use` with the referrals, which no other thread touches meanwhile.
  template <class Use>
  auto WithReferrals(Use use) {
    const std::scoped_lock lock(mutex_);
    return use(referrals_);
  }

  // Clients listen for the name that they have asked for, whatever that is.
  void NoteName(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    if (names_.size() < kNamesMax && name.size() <= kNameBytesMax) names_.insert(name);
  }
  std::set<std::string> NotedNames() {
    const std::scoped_lock lock(mutex_);
    return names_;
  }

  Published<meridian::redis::SentinelView> view;
  std::atomic<bool> is_used = false;  // The sentinel port of any node has had a client.

 private:
  static constexpr std::size_t kNamesMax = 256;
  static constexpr std::size_t kNameBytesMax = 256;

  std::mutex mutex_;
  Referrals referrals_;
  std::set<std::string> names_;
};

}  // namespace meridian::io::redis
