// What INFO says only at the sentinel port.

#pragma once

#include "redis/server_facts.h"

namespace meridian::redis {

// Returns the lines of INFO sentinel.
InfoLines SentinelSection(const Call& call);

}  // namespace meridian::redis
