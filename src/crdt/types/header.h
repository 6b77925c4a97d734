// The header of a set, map, counter or value: its timers, and the mark of its last delete.
//
//     milk   era 12:00                            timer   era 12:00, since 12:01, deadline 12:30
//     tea    era 12:10, added after a delete      mark    12:09
//
// An era is a stamp that says which creation of the key a version belongs to. A timer reaches the
// versions of its era or below, so the old key's timer above leaves the tea alone. Timers and marks
// destroy nothing: readers judge by their own clock, and garbage collection comes later.
//
// A set, map or counter keeps its header in the row of its life (crdt/element.h). A value or a
// field keeps it in its own row, so a get reads one row. Concurrent headers are united.

#pragma once

#include <cstdint>
#include <vector>

#include "crdt/row.h"
#include "crdt/seen_vector.h"
#include "crdt/types/life.h"

namespace meridian::crdt {

// Deadlines are milliseconds since 1970. Rows and requests write "none" as 0, and this file as a
// number that compares as the longest.
inline constexpr std::uint64_t kNoDeadline = UINT64_MAX;
// This is the deadline of what stays expired for every clock.
inline constexpr std::uint64_t kLongAgo = 1;

constexpr std::uint64_t OrNoDeadline(std::uint64_t ms) {
  return ms == 0 ? kNoDeadline : ms;
}
constexpr std::uint64_t OrZero(std::uint64_t deadline_ms) {
  return deadline_ms == kNoDeadline ? 0 : deadline_ms;
}

// The versions of an era or below that are stamped before an instant.
struct TimerReach {
  Stamp era{};
  Stamp before{};

  bool Has(Stamp of_era, Stamp stamp) const { return of_era <= era && stamp < before; }

  friend bool operator==(const TimerReach&, const TimerReach&) = default;
};

struct Timer {
  std::uint64_t since_ms = 0;  // A timer keeps this when its deadline changes.
  Stamp era{};
  std::uint64_t deadline_ms = kNoDeadline;
  Stamp stamp{};

  // It reaches what was written before its deadline, and whatever its writer held.
  TimerReach ReachOf() const;

  friend bool operator==(const Timer&, const Timer&) = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(since_ms, era, deadline_ms, stamp);
  }
};

struct Header {
  // Returns the deadline of a version that no mark has deleted. The first timer that reaches it in
  // time replaces the deadline that it carries, and further ones only lengthen that.
  std::uint64_t DeadlineOf(Stamp stamp, Lineage lineage) const;
  // Returns the last deadline that was given to the key as it was at `lineage.began_ms`, or
  // kNoDeadline. A cell has this if no timer reaches the cell itself.
  std::uint64_t LateDeadlineOf(Lineage lineage) const;
  // Returns the deadline before any timer. A version of format 2 takes it from the life.
  std::uint64_t CarriedBy(Stamp stamp, Lineage lineage) const;
  // New versions must be stamped above this.
  Stamp Latest() const;
  // Puts the timers in the order in which they apply.
  void SortTimers();

  Life life{};
  std::vector<Timer> timers{};
  Stamp deleted_at{};     // This is the stamp of the last delete of the whole.
  SeenVector deleted{};   // A delete of a large key hides these versions instead of replacing them.
  TimerReach expired{};   // This stands for old timers that were dropped, and cannot be lengthened.
  bool has_eras = false;  // The row has more than a life of format 2. This is not stored.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(life, timers, deleted_at, deleted, expired.era, expired.before);
  }
};

// Returns what the versions of a life's row say together.
Header HeaderOf(const Row& life);

// Returns, in ascending order, the instants from which a row's header or the deadlines that it
// carries may leave something to collect.
std::vector<std::uint64_t> DueInstantsOf(const Row& row);

bool HasTimers(const Row& row);
// Returns the same for the row of a value.
Header TimersOf(const Row& row);
// Returns when a version of the row expires by its own TTL and the row's timers, or 0 for never.
std::uint64_t ExpiryOf(const Row& row, const Version& version);
bool HasExpired(const Row& row, const Version& version, std::uint64_t now_ms);

}  // namespace meridian::crdt
