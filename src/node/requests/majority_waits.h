// The second half of a write at global_quorum: its answer waits until a majority of the regions
// holds it.
//
//     Add(id, dots, answer)  ──> MajorityRequest to the region's gateways, twice a second
//     OnHeld(id)             ──> TakeEnded: the answer as it was
//     the deadline           ──> TakeEnded: a timeout, and the write may still surface
//
// Only the answer waits. The write has ended in this region, and the next one on its key can run.

#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/timer_queue.h"
#include "base/turn.h"
#include "crdt/partition_key.h"
#include "crdt/seen_vector.h"
#include "local/coordinator/confirmation_watch.h"
#include "node/requests/ended_request.h"
#include "topology/ring.h"

namespace meridian::node {

class MajorityWaits {
 public:
  // Both must outlive this object.
  MajorityWaits(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  void Add(Moment now, EndedRequest request, crdt::PartitionKey key, crdt::SeenVector dots,
           Instant deadline);
  void OnHeld(std::uint64_t id);
  void Tick(Moment now);
  Instant NextDeadline() const { return timers_.Next(); }
  void Describe(Moment now, api::Report& report) const {
    watch_.Describe(now.monotonic, ring_.topology(), ring_.self().region, "global_quorum", report);
  }

  std::vector<EndedRequest> TakeEnded() { return std::exchange(ended_, {}); }

 private:
  struct Wait {
    EndedRequest request;
    Bytes question;
    Instant deadline;
    PlacementId placement;
  };
  void Ask(Moment now, const Wait& wait);

  const topology::Ring& ring_;
  Turn& turn_;
  std::map<std::uint64_t, Wait> waits_;
  TimerQueue timers_;
  local::ConfirmationWatch watch_;
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
