// Which rows of its peers a node turns away. To the sender that looks like a lost message.
//
//     the disk is scarce      all but deletes, unless the partition has no quorum without this node
//     it is another start's   the rows of a home with a log
//
// Such a home has no copy in other regions to merge with. So a late message could bring a part of
// it back to a region that was wiped, and that part would pass for the whole.

#pragma once

#include <vector>

#include "local/membership/liveness.h"
#include "local/messages/ring_message.h"
#include "topology/ring.h"

namespace meridian::node {

class DiskIntake {
 public:
  // Both must outlive this object.
  DiskIntake(const topology::Ring& ring, const local::Liveness& liveness)
      : ring_(ring), liveness_(liveness) {}

  // Takes out of the message what the disk has no room for. Returns false if nothing is left.
  bool Fit(DiskRoom room, ProcessId from, local::RingMessage& message);

 private:
  bool MayCatchUp(const local::RingMessage& message);

  const topology::Ring& ring_;
  const local::Liveness& liveness_;
  std::size_t caught_up_bytes_ = 0;  // So much has come since the disk became scarce.
};

// Names the receiver's start in those messages that may carry rows of a home with a log.
void AddressRows(const topology::Ring& ring, const local::Liveness& liveness,
                 std::vector<Outgoing>& messages);
// Whether only the start that the message was addressed to may take it.
bool IsOnlyForAddressee(const topology::Ring& ring, const local::RingMessage& message);

}  // namespace meridian::node
