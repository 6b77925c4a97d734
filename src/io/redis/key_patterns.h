// Gives tools the glob patterns of SCAN MATCH.

#pragma once

#include "redis/text.h"

namespace meridian::io::redis {

inline bool MatchesPattern(ByteView pattern, ByteView key) {
  return Matches(pattern, key);
}

}  // namespace meridian::io::redis
