// What a message from a peer reads of this node's disk, so that it can wait for a prefetch.

#pragma once

#include "local/hints/hint_store.h"
#include "local/messages/ring_message.h"
#include "local/ordered/ordering.h"

namespace meridian::node {

enum class DiskUse : std::uint8_t {
  kNone,     // It reads nothing, or the part that takes it sees to that.
  kReads,    // It is answered from the disk and changes nothing, so its handler is rehearsed.
  kApplies,  // It brings rows. RehearseRows makes the reads that come before the writes.
  kSettles,  // The same, but the rows are of this node's own vote, so they are taken in a stall
             // too.
};

DiskUse DiskUseOf(const local::RingMessage& message);

// Returns false if the answer has to show acknowledged writes, and waits for an open vote.
bool MayAnswer(Instant now, const local::RingMessage& message, local::Replica& replica,
               ReadGate& gate);

// A gateway's order waits so long for open votes. The report then names their partitions.
inline constexpr Duration kReportPatience = std::chrono::milliseconds(400);

struct RowTakers {
  local::Replica& replica;
  local::Ordering& ordering;
  const local::HintStore& hints;
};

void RehearseRows(const local::RingMessage& message, const RowTakers& takers);

}  // namespace meridian::node
