// How old the mutations are that wait in the logs of this region's nodes for a way to another one.
//
//     1.2#7: 41-90 wait, 40 was read last and is of 12:00:07   ->   nothing there is older
//
// An actor mints its sequences in the order of time, so the last row that was read bounds the age
// of all behind it. Of those before the first read it is known since when they have been waiting.

#pragma once

#include <map>
#include <optional>

#include "base/time.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"

namespace meridian::wan {

class LogAges {
 public:
  // A mutation that was waiting has been read from a log, and is on its way.
  void OnRead(crdt::PartitionKey partition, const crdt::Dot& dot, WallTime minted);
  // Now and then: what of the partition is still waiting.
  void Update(WallTime now, crdt::PartitionKey partition, const crdt::SeenVector& waiting);
  // When the oldest that waits was minted, at the latest; nothing when none waits.
  std::optional<WallTime> Oldest() const;

 private:
  struct Mark {
    WallTime since;
    std::uint64_t read = 0;  // the highest sequence read since the last update; 0: none
    WallTime read_minted;
  };
  std::map<crdt::PartitionKey, std::map<Actor, Mark>> marks_;
};

}  // namespace meridian::wan
