// What decides the node that a Sentinel client is sent to. Every node serves every key, so the
// "master" is only the best place to be (docs/adr/0071-sentinel.md).
//
// Fitness is compared, and never judged alone. So a fault that all regions share moves nobody.

#pragma once

#include <compare>
#include <cstdint>

#include "base/time.h"

namespace meridian::redis {

// A move breaks connections, and regions notice a common fault at different moments.
inline constexpr Duration kSentinelPatience = std::chrono::seconds(3);
inline constexpr unsigned kMissesOfADeath = 2;

// Returns whether the condition has held without a break for that patience.
bool HasHeld(bool holds, Instant now, Instant& since);

// What speaks against a node, the gravest first. Less is better.
struct Handicap {
  bool is_unable = false;     // It would refuse commands, so it is never named.
  bool is_uninvited = false;  // /ready/region fails there.
  bool lacks_home = false;    // A home with standbys does not answer it.
  bool is_isolated = false;   // Its region hears no other, which fails no command by itself.

  friend auto operator<=>(const Handicap&, const Handicap&) = default;
};

enum class Vicinity : std::uint8_t { kSelf, kRegion, kAbroad };

}  // namespace meridian::redis
