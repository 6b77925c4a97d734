// The figures by which a node evicts from caches (node/eviction/evictor.h).

#pragma once

#include <cstddef>
#include <cstdint>

namespace meridian::node {

struct EvictionOptions {
  // These three are parts of `evict_above`. The gap between the first two is what one pass over the
  // cache frees, so a narrower one costs more reads.
  std::uint64_t begins_at_percent = 110;
  std::uint64_t kept_percent = 95;
  // Other regions do not know what was read here, and may evict it as well as the keys that have
  // gone in its place. This bounds what the cache loses by that.
  std::uint64_t spared_percent = 15;
  std::size_t rows_of_a_turn = 4096;  // A large row counts once for each KiB.
  std::size_t deletes_max = 1024;     // It reads no further while so many are under way.
};

}  // namespace meridian::node
