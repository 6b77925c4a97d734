// What a node has found out about itself, and the rules that follow from that
// (docs/adr/0075-health.md).
//
// Health only steers. It decides who is asked first and what the operator is told, and no rule of
// safety rests on it.

#pragma once

#include <cstdint>
#include <tuple>

#include "base/disk_room.h"

namespace meridian {

// How well a node, or a home's region, could lead. Work moves only to a lower number.
enum class Fitness : std::uint8_t { kFit, kSlow, kLowOnSpace, kOutOfSpace, kUnable };

struct Health {
  DiskRoom room = DiskRoom::kPlenty;
  bool is_starved = false;    // It gets too little CPU time.
  bool is_disk_slow = false;  // A read or a sync is late, or was a short while ago.
  bool is_disk_hung = false;  // One has been under way for longer than a request waits.
  bool is_unfilled = false;   // It lacks rows of its partitions (docs/adr/0011-lost-disks.md).

  // Whether readiness counts it toward a quorum.
  bool CountsAsReplica() const { return !is_disk_hung && !is_unfilled; }

  Fitness fitness() const {
    if (!CountsAsReplica() || room == DiskRoom::kNone) return Fitness::kUnable;
    if (room == DiskRoom::kScarce) return Fitness::kOutOfSpace;
    if (room == DiskRoom::kLow) return Fitness::kLowOnSpace;
    return is_starved || is_disk_slow ? Fitness::kSlow : Fitness::kFit;
  }

  // The same for a request that any replica can serve, and that needs so much room. Passing one on
  // takes about as much CPU time as serving it, so starvation does not count.
  Fitness FitnessFor(DiskRoom needed) const {
    if (!CountsAsReplica() || room > needed) return Fitness::kUnable;
    return is_disk_slow ? Fitness::kSlow : Fitness::kFit;
  }

  // Whether clients should leave this node for the other.
  bool HasWorseDiskThan(const Health& other) const {
    return std::tie(is_disk_hung, room) > std::tie(other.is_disk_hung, other.room);
  }

  friend bool operator==(const Health&, const Health&) = default;
};

}  // namespace meridian
