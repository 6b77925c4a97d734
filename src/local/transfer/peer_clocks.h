// The clocks of a node's peers, as they were told at its start on an empty disk.
//
// Incarnations follow the clock (local/replica/incarnations.h). If this node's clock has been set
// back, and the peers that remembered its incarnations have lost their disks too, then only their
// clocks show which ones it may have used.

#pragma once

#include <cstdint>
#include <map>

#include "base/ids.h"
#include "base/time.h"

namespace meridian::local {

class PeerClocks {
 public:
  void Add(Moment now, ProcessId peer, std::uint64_t clock_ms);
  // Returns the incarnation that the median of all clocks has reached, if that is clearly ahead of
  // this node's clock, and 0 otherwise. So one peer whose clock is far ahead is outvoted.
  std::uint32_t IncarnationReached(Moment now) const;

 private:
  struct Reading {
    WallTime clock;
    Instant heard_at;
  };

  std::map<ProcessId, Reading> readings_;
};

}  // namespace meridian::local
