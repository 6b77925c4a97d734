// What a node tells its own Redis server beside the bodies of broadcasts.

#pragma once

#include <cstdint>

#include "base/bytes.h"

namespace meridian::api {

// The server does not answer a notice with this id.
inline constexpr std::uint64_t kUnansweredNotice = 0;

// Broadcasts were lost that any subscriber may have waited for. kMissedNotice, in contrast,
// concerns only those who listen to other regions.
inline constexpr ByteView kLostNotice = "lost";

}  // namespace meridian::api
