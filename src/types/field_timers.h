// When the increments of a map's field expire.
//
//     m"used"      [ "0"   timer, deadline 12:30 ]
//     m"used"+A    [ cell 3 ]                         3 + 4 until 12:30, and then nothing
//     m"used"+B    [ cell 4 ]
//
// A field's TTL is a timer in the row of its value (crdt/types/header.h), even if it has no value.
// So a new TTL rewrites neither the value nor the cells. The timer's era is the stamp of the value
// that it was given to, and a value that is set later is free of it, with all its increments.

#pragma once

#include <cstdint>

#include "crdt/types/header.h"

namespace meridian::types {

class FieldTimers {
 public:
  FieldTimers() = default;
  // Takes the row of the field's value, without the versions that its map hides.
  explicit FieldTimers(const crdt::Row& visible);

  bool empty() const { return header_.timers.empty(); }
  const std::vector<crdt::Timer>& timers() const { return header_.timers; }
  // A new timer for the field needs this era.
  crdt::Stamp era() const { return era_; }

  // Returns the deadline of a cell's version or of a fold's sum, or crdt::kNoDeadline.
  std::uint64_t DeadlineOf(crdt::Stamp stamp, crdt::Lineage lineage) const {
    return empty() ? crdt::kNoDeadline : header_.DeadlineOf(stamp, {era_, 0, lineage.began_ms});
  }
  // Whether any increments may have expired.
  bool HasAnyPassed(std::uint64_t now_ms) const;
  // Returns the TTL of an increment that is made now, or 0 if it has none.
  std::uint64_t TtlMsAt(std::uint64_t now_ms) const;

 private:
  crdt::Header header_;
  crdt::Stamp era_{};
};

}  // namespace meridian::types
