// Tells a loading region what this one has acknowledged (loading_check.h is the other end).
//
// The answer waits until enough nodes have reported since the request first came. So it includes
// what the asking region had sent just before it lost its disks.

#pragma once

#include <map>

#include "base/turn.h"
#include "wan/messages/messages.h"
#include "wan/shipping/replica_progress.h"

namespace meridian::wan {

class AcknowledgedTeller {
 public:
  // The references must outlive this object.
  AcknowledgedTeller(const topology::Ring& ring, const ReplicaProgress& replicas, Turn& turn)
      : ring_(ring), replicas_(replicas), turn_(turn) {}

  // Answers if it can. Otherwise one of the request's repetitions is answered.
  void OnRequest(Moment now, ProcessId from, const AcknowledgedRequest& request);

 private:
  struct Asked {
    std::uint64_t id = 0;
    Instant first;
    Instant answer_at;
  };

  const topology::Ring& ring_;
  const ReplicaProgress& replicas_;
  Turn& turn_;
  std::map<ProcessId, Asked> asked_;
};

}  // namespace meridian::wan
