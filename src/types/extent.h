// What a writer must know of a key: whether it shows anything, of which eras, and for how long.

#pragma once

#include <algorithm>
#include <cstdint>

#include "crdt/hybrid_clock.h"

namespace meridian::types {

struct Extent {
  // Makes this the extent of both, as of a string's value and its counter.
  void Merge(const Extent& other) {
    latest = std::max(latest, other.latest);
    holds_any = holds_any || other.holds_any;
    if (!other.exists) return;
    lowest_era = exists ? std::min(lowest_era, other.lowest_era) : other.lowest_era;
    lowest_stamp = exists ? std::min(lowest_stamp, other.lowest_stamp) : other.lowest_stamp;
    highest_era = std::max(highest_era, other.highest_era);
    deadline_ms = std::max(deadline_ms, other.deadline_ms);
    exists = true;
  }

  bool exists = false;
  // These describe what is visible, and are 0 if nothing is.
  crdt::Stamp lowest_era{};
  crdt::Stamp highest_era{};
  crdt::Stamp lowest_stamp{};
  std::uint64_t deadline_ms = 0;  // This is the longest, or crdt::kNoDeadline.

  bool holds_any = false;  // Something is stored that was not deleted, though it may have expired.
  crdt::Stamp latest{};    // This is the highest stamp that is stored.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(exists, lowest_era, highest_era, lowest_stamp, deadline_ms, holds_any, latest);
  }
};

}  // namespace meridian::types
