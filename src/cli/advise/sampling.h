// Takes a sample from a Redis or from a running system: SCAN first, then MONITOR, then PTTL.
//
// It writes nothing. The servers do no work for it once it has closed its connections.

#pragma once

#include <cstdint>

#include "cli/advise/advice_view.h"
#include "cli/transfer/redis_store.h"

namespace meridian::cli {

struct SampleSize {
  std::uint32_t seconds = 30;
  std::uint32_t keys = 10'000;  // This is for each database.
};

// Both fail if no server can be monitored. What else is missing, they add to the gaps.
Result<Done> ObserveRedis(const RedisStoreOptions& options, SampleSize size, Observation& seen);
// Requires that the observation has the system's layout.
Result<Done> ObserveSystem(SampleSize size, Observation& seen);

}  // namespace meridian::cli
