// The other side of a put and a get: a node's copies, asked by whoever coordinates.
//
//     Replicate ─> Replica     ─> ReplicateAck, once durable
//     KeepHint  ─> HintStore   ─> ReplicateAck, once durable; HintRefused when no more can be kept
//     ReadRow   ─> RowRead or RowDigest; HintRead when the row is not ours; else ReadRefused
//     ReadRange ─> RangeRead; ReadRefused when the partition is not ours, or not whole

#pragma once

#include "local/hints/hint_store.h"
#include "local/messages/acks.h"
#include "local/messages/hint_messages.h"
#include "local/messages/replica_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

class ReplicaServer {
 public:
  // All outlive this.
  ReplicaServer(const topology::Ring& ring, Turn& turn, Replica& replica, HintStore& hints)
      : ring_(ring), turn_(turn), replica_(replica), hints_(hints), acks_(turn) {}

  void OnReplicate(ProcessId from, const Replicate& message);
  void OnKeepHint(Moment now, ProcessId from, const KeepHint& message);
  // `has_begun`: it is known by now that this disk is not an old one.
  void OnReadRow(ProcessId from, const ReadRow& read, bool has_begun);
  void OnReadRange(ProcessId from, const ReadRange& range, bool has_begun);
  // At the end of a turn.
  void SendAcks() { acks_.Send(); }

 private:
  const topology::Ring& ring_;
  Turn& turn_;
  Replica& replica_;
  HintStore& hints_;
  Acks acks_;
};

}  // namespace meridian::local
