// The classes of what goes to another region, the most urgent first. wan/shipping/send_order has
// the rule.
//
//     live        rows that nodes feed as they are minted
//     catch-up    rows read from logs: what the region lacks after an outage, or beyond its link
//     repair      rows that an audit has found to be wrong or lost there
//     bootstrap   rows read from logs while the region is filled for the first time
//
// Messages without rows (heartbeats, acks, questions) are small, belong to no class and never wait.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace meridian::wan {

enum class Priority : std::uint8_t { kLive, kCatchUp, kRepair, kBootstrap };
inline constexpr std::array kAllPriorities{Priority::kLive, Priority::kCatchUp, Priority::kRepair,
                                           Priority::kBootstrap};

inline const char* NameOf(Priority priority) {
  constexpr const char* kNames[] = {"live", "catch_up", "repair", "bootstrap"};
  return kNames[static_cast<std::size_t>(priority)];
}

}  // namespace meridian::wan
