// What a message from a peer reads of this node's disk, so that it can wait for a prefetch.

#pragma once

#include "local/hints/hint_store.h"
#include "local/messages/ring_message.h"
#include "local/transfer/partition_receiver.h"
#include "local/transfer/partition_refill.h"

namespace meridian::node {

enum class DiskUse : std::uint8_t {
  kNone,     // It reads nothing, or the part that takes it sees to that.
  kReads,    // It is answered from the disk and changes nothing, so its handler is rehearsed.
  kApplies,  // It brings rows. RehearseRows makes the reads that come before the writes.
};

DiskUse DiskUseOf(const local::RingMessage& message);

struct RowTakers {
  local::Replica& replica;
  const local::HintStore& hints;
  const local::PartitionReceiver& receiver;
  const local::PartitionRefill& refill;
};

void RehearseRows(const local::RingMessage& message, const RowTakers& takers);

}  // namespace meridian::node
