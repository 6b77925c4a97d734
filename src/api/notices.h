// Broadcasts, and what else a node tells its own Redis server.

#pragma once

#include <cstdint>
#include <variant>

#include "api/command.h"
#include "base/bytes.h"

namespace meridian::api {

// The server does not answer a notice with this id.
inline constexpr std::uint64_t kUnansweredNotice = 0;

// Broadcasts were lost that any subscriber may have waited for. kMissedNotice, in contrast,
// concerns only those who listen to other regions.
inline constexpr ByteView kLostNotice = "lost";

// Returns null if the command is another one.
template <class MaybeConstCommand>
auto* BroadcastIn(MaybeConstCommand& command) {
  return std::get_if<Broadcast>(std::get_if<AdminCommand>(&command));
}

}  // namespace meridian::api
