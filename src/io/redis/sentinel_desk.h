// What the Redis connections of all threads share with the SentinelDriver.

#pragma once

#include <atomic>
#include <mutex>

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

  Published<meridian::redis::SentinelView> view;
  std::atomic<bool> is_used = false;
  std::atomic<std::size_t> followers = 0;    // So many connections came by way of Sentinel.
  std::atomic<std::size_t> subscribers = 0;  // So many listen to +switch-master.

 private:
  std::mutex mutex_;
  Referrals referrals_;
};

}  // namespace meridian::io::redis
