// Which node a Sentinel client is sent to. Every node serves every key, so the "master" is only the
// best place to be (docs/adr/0071-sentinel.md).
//
//     the fittest; of those this node, or one of its region, or one of the nearest region
//
// Fitness is compared, and never judged alone. So a fault that all regions share moves nobody.

#pragma once

#include <compare>
#include <span>
#include <string>
#include <string_view>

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

enum class Vicinity : std::uint8_t {
  kSelf,
  kRegion,
  kAbroad,
  kAbroadWithLess,  // That region lacks a database that this one serves.
};

struct MasterCandidate {
  std::string name;
  Handicap handicap{};
  Vicinity vicinity = Vicinity::kSelf;
  Duration distance{};
};

// Returns null if all are unable. `present` is kept unless another is clearly better, and other
// ties go to the first.
const MasterCandidate* ChooseMaster(std::span<const MasterCandidate> candidates,
                                    std::string_view present);

}  // namespace meridian::redis
