// Gives tools the glob patterns of SCAN MATCH.

#pragma once

#include "base/glob.h"

namespace meridian::io::redis {

inline bool MatchesPattern(ByteView pattern, ByteView key) {
  return Matches(pattern, key);
}

}  // namespace meridian::io::redis
