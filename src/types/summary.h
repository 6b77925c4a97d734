// What a set, map or counter holds at one instant, in a size that does not depend on its own.
//
//     50,000 members     era 12:00, stamps 12:00 to 12:05, no carried deadline
//     EXPIRE             the timer reaches all of these, so the count stays and they share a
//                        deadline
//
// Bounds only widen until everything within them is gone. types/tally.h keeps a summary up to date.

#pragma once

#include <cstdint>
#include <vector>

#include "crdt/context.h"
#include "crdt/types/header.h"
#include "types/extent.h"

namespace meridian::types {

// The range of the eras, stamps and carried deadlines of some versions. The stamps include the
// beginnings that cells carry.
struct Bounds {
  static Bounds Of(crdt::Stamp stamp, crdt::Lineage lineage);
  void Merge(const Bounds& other);

  crdt::Stamp lowest_era{};
  crdt::Stamp highest_era{};
  crdt::Stamp lowest_stamp{};
  crdt::Stamp highest_stamp{};
  std::uint64_t earliest_carried_ms = 0;  // Both are crdt::kNoDeadline where none is carried.
  std::uint64_t latest_carried_ms = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(lowest_era, highest_era, lowest_stamp, highest_stamp, earliest_carried_ms,
            latest_carried_ms);
  }
};

struct DeadlineRange {
  bool IsEmpty() const { return earliest_ms > latest_ms; }
  void Merge(const DeadlineRange& other);

  std::uint64_t earliest_ms = crdt::kNoDeadline;
  std::uint64_t latest_ms = 0;
};

// Every version within the bounds has its deadline in the result. The result may be wider.
DeadlineRange DeadlinesOf(const crdt::Header& header, const Bounds& bounds);

// Versions that are all visible, or have all expired with their key.
struct VersionGroup {
  void Add(const Bounds& more);
  DeadlineRange DeadlinesUnder(const crdt::Header& header) const;

  std::uint64_t versions = 0;
  std::vector<Bounds> bounds{};  // Each of the last few eras has its own, in ascending order.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(versions, bounds);
  }
};

struct Summary {
  Extent ExtentOf() const;

  std::uint64_t as_of_ms = 0;
  std::uint64_t count = 0;  // It counts visible members or fields, and is 1 for a counter.
  std::uint64_t rows = 0;   // It counts stored rows, including tombstones.
  VersionGroup visible{};
  VersionGroup expired{};
  std::uint64_t earliest_ms = crdt::kNoDeadline;  // No visible version has an earlier deadline.
  std::uint64_t longest_ms = 0;
  std::uint64_t with_longest = 0;                        // So many versions have that deadline.
  std::uint64_t next_own_expiry_ms = crdt::kNoDeadline;  // No member's own TTL ends before this.
  std::uint64_t last_expiry_ms = 0;                      // Nothing has expired after this.
  crdt::Context dots{};                                  // A mark must have these to hide it all.
  crdt::Stamp latest{};
  std::uint64_t print = 0;  // This is a sum of hashes of the visible rows.
  bool has_cells = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(as_of_ms, count, rows, visible, expired, earliest_ms, longest_ms, with_longest,
            next_own_expiry_ms, last_expiry_ms, dots, latest, print, has_cells);
  }
};

}  // namespace meridian::types
