// The writes that came before the Pub/Sub messages which this node has delivered lately.
//
// A message waits only until a majority has them, so nearest reads here have to ask for them too.
// They are forgotten after 30 to 60 s. A copy that still lacks them then is cut off, and a dot that
// was lost with its disks would otherwise keep reads away from the copy for ever.

#pragma once

#include <array>
#include <map>

#include "homelog/entry.h"
#include "local/messages/notice_messages.h"

namespace meridian::node {

class HeardWrites {
 public:
  void Note(const local::Dependencies& dependencies);
  void Tick(Instant now);

  bool AreAmong(crdt::PartitionKey partition, const crdt::SeenVector& seen) const;
  void AddTo(crdt::PartitionKey partition, crdt::SeenVector& needs) const;
  // `needs` is an encoded position in that home's log, or empty.
  void Raise(PlacementId home, Bytes& needs) const;
  bool has_homes() const { return !periods_[0].homes.empty() || !periods_[1].homes.empty(); }

 private:
  struct Period {
    std::map<crdt::PartitionKey, crdt::SeenVector> dots;
    std::map<PlacementId, homelog::Position> homes;
  };

  std::array<Period, 2> periods_;  // The present one is the first.
  Instant period_ends_at_{};
};

}  // namespace meridian::node
