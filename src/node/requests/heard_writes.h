// The writes that came before the Pub/Sub messages which this node has delivered lately.
//
// A message waits only until a majority has them, so nearest reads here have to ask for them too.
// They are forgotten after 30 to 60 s. A copy that still lacks them then is cut off, and a dot that
// was lost with its disks would otherwise keep reads away from the copy for ever.

#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>

#include "base/time.h"
#include "homelog/entry.h"
#include "local/messages/notice_messages.h"

namespace meridian::node {

class HeardWrites {
 public:
  void Note(const local::Dependencies& dependencies);
  // Between these two, writes that this peer has named are unknown, so no copy may answer alone.
  void Doubt(ProcessId peer) { periods_[0].doubted.insert(peer); }
  void EndDoubt(ProcessId peer);
  bool Doubts(ProcessId peer) const;
  void Tick(Instant now);

  bool AreAmong(crdt::PartitionKey partition, const crdt::SeenVector& seen) const;
  // Resets `needs` if the writes are unknown.
  void AddTo(crdt::PartitionKey partition, std::optional<crdt::SeenVector>& needs) const;
  // `needs` is an encoded position in that home's log, or empty.
  void Raise(PlacementId home, Bytes& needs) const;
  bool has_homes() const { return !periods_[0].homes.empty() || !periods_[1].homes.empty(); }

 private:
  struct Period {
    std::map<crdt::PartitionKey, crdt::SeenVector> dots;
    std::map<PlacementId, homelog::Position> homes;
    std::set<crdt::PartitionKey> unknown;
    std::set<ProcessId> doubted;

    bool Knows(crdt::PartitionKey key) const { return doubted.empty() && !unknown.contains(key); }
  };

  std::array<Period, 2> periods_;  // The present one is the first.
  Instant period_ends_at_{};
};

}  // namespace meridian::node
