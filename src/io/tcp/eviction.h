// Chooses which unauthenticated connection to close when a port has too many.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <utility>

namespace meridian::io {

struct EvictionCandidate {
  std::string_view host;
  std::uint64_t number = 0;  // Connections are numbered in the order of their arrival.
};

// Returns the index of the oldest connection of the host that has the most, so that a host that
// floods a port displaces only its own connections. Requires a candidate.
inline std::size_t ChooseEviction(std::span<const EvictionCandidate> candidates) {
  std::map<std::string_view, std::ptrdiff_t> counts;
  for (const EvictionCandidate& each : candidates) ++counts[each.host];
  const auto chosen = std::ranges::min_element(candidates, {}, [&](const EvictionCandidate& each) {
    return std::pair(-counts[each.host], each.number);
  });
  return static_cast<std::size_t>(chosen - candidates.begin());
}

}  // namespace meridian::io
