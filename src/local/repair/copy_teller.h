// Tells gateways that compare regions what this node's copies are, and takes the rows that another
// region mends them with.
//
// Stateless, as the answering side of the ring's own audit is (local/repair/audit_peer.h), and like
// there an answer leaves only once the data that it describes is durable. A leaf whose sum was
// taken from its rows, because all replicas of the region showed the same ones, is told to be in
// doubt: the region cannot know whether its disks were all altered, but another region can.

#pragma once

#include "local/messages/copy_messages.h"
#include "local/repair/audit_peer.h"

namespace meridian::local {

class CopyTeller {
 public:
  // All of these must outlive this object.
  CopyTeller(const topology::Ring& ring, Turn& turn, Replica& replica, AuditPeer& mender)
      : ring_(ring), turn_(turn), replica_(replica), mender_(mender) {}

  void OnRead(ProcessId from, const CopyRead& read);
  void OnMend(ProcessId from, const CopyMend& mend);

 private:
  // Held, and not being filled: else it lacks what it is known to lack.
  bool IsWhole(crdt::PartitionKey key) const {
    return replica_.log().Holds(key) && !replica_.log().IsIncomplete(key);
  }
  void TellSums(const CopyRead& read, CopyTold& told) const;
  void TellPages(const CopyRead& read, CopyTold& told) const;
  void TellRows(const CopyRead& read, CopyTold& told) const;
  // Returns whether this copy is right afterwards.
  bool MakeRight(Restored one);

  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  AuditPeer& mender_;
};

}  // namespace meridian::local
