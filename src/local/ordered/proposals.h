// Rules of proposing that do not depend on the phase of a sequencer.

#pragma once

#include <optional>

#include "crdt/hybrid_clock.h"
#include "local/membership/liveness.h"
#include "local/ordered/majorities.h"
#include "local/ordered/ordered_batch.h"
#include "local/replica/replica.h"

namespace meridian::local {

// Whether this node may run orders for the partition.
bool MayPropose(const Replica& replica, crdt::PartitionKey partition);

// Gives the order its refusal and returns true, if so many of the partition's primaries are down
// that nothing could be written.
bool RefuseForTooFew(const topology::Ring& ring, const Liveness& liveness,
                     crdt::PartitionKey partition, const Majorities& writers,
                     PendingOrder& pending);

// The row after `write` has replaced all of `held`, under the partition's next ordered dot, unless
// another one is given.
struct MintedRow {
  crdt::Dot dot;
  crdt::Row row;
};
MintedRow MintRow(Moment now, Replica& replica, crdt::HybridClock& clock,
                  crdt::PartitionKey partition, const crdt::RowKey& key, const crdt::Row& held,
                  BatchWrite write, std::optional<crdt::Dot> dot = {});

// How long a node waits after it was outbid so many times. It differs from the other node's pause.
Duration PauseOf(const OrderBallot& ballot, unsigned rounds);
// How long this node leaves an open vote to its proposer. Voters differ, so that one acts first.
Duration OrphanPatience(const topology::Ring& ring, Duration least);

// Returns how much longer than usual the replicas may take to vote on such rows and to apply them.
Duration ExtraTimeForBatch(std::size_t rows, std::size_t bytes);

}  // namespace meridian::local
