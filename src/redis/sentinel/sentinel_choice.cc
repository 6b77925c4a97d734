#include "redis/sentinel/sentinel_choice.h"

#include <algorithm>

namespace meridian::redis {

bool HasHeld(bool holds, Instant now, Instant& since) {
  since = holds ? std::min(since, now) : kNever;
  return holds && now - since >= kSentinelPatience;
}

}  // namespace meridian::redis
