// The figures by which a node evicts from caches (node/eviction/evictor.h).

#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace meridian::node {

struct EvictionOptions {
  // These two are parts of `evict_above`. The gap between them is what one pass over the
  // cache frees, so a narrower one costs more reads.
  std::uint64_t begins_at_percent = 110;
  std::uint64_t kept_percent = 95;
  // The last use of about so many keys is remembered. Each takes 16 bytes.
  std::size_t uses_max = std::size_t{1} << 16;
  // A key that is read all the time is announced again after so long, or after enough writes.
  Duration use_lasts_for = std::chrono::seconds(10);
  std::size_t announced_max = 4096;   // So many uses of a cache are sent at once, and no more.
  std::size_t rows_of_a_turn = 4096;  // A large row counts once for each KiB.
  std::size_t deletes_max = 1024;     // It reads no further while so many are under way.
};

}  // namespace meridian::node
