// Which dots a sequencer must hold to have all unordered writes that this copy has of some slots.
//
//     the slots have not changed lately    what was seen a moment ago, which it surely has too
//     they have                            all that is seen now
//
// So writes from other regions hold up only the commands on their own slots. Actors of which every
// replica holds everything are left out, and so is the one of the ordered writes.

#pragma once

#include <cstdint>
#include <span>

#include "crdt/partition_map.h"
#include "local/replica/partition_log.h"

namespace meridian::local {

// Returns what this copy holds of the actors of which some replica may lack something. Requires a
// partition that the log holds.
crdt::SeenVector UnsettledDots(const PartitionLog& log, crdt::PartitionKey partition,
                               Actor left_out = {});

class SlotReports {
 public:
  // `log` must outlive this object.
  explicit SlotReports(const PartitionLog& log) : log_(log) {}

  // Requires a partition that the log holds.
  crdt::SeenVector DotsFor(Instant now, crdt::PartitionKey partition,
                           std::span<const std::uint16_t> slots);
  // The same with no actor left out, for a batch that has run already: what every replica holds
  // now, its sequencer may have lacked then.
  const crdt::SeenVector& AllDotsFor(Instant now, crdt::PartitionKey partition,
                                     std::span<const std::uint16_t> slots);

 private:
  struct Snapshot {
    crdt::SeenVector unsettled;
    crdt::SeenVector seen;
    std::uint64_t changes = 0;
  };
  struct Snapshots {
    Snapshot older;
    Snapshot newer;
    Instant next_at = Instant::min();
  };

  crdt::SeenVector Unsettled(crdt::PartitionKey partition) const;
  // Returns the oldest one since the slots last changed, or null.
  const Snapshot* SnapshotFor(Instant now, crdt::PartitionKey partition,
                              std::span<const std::uint16_t> slots);

  const PartitionLog& log_;
  crdt::PartitionMap<Snapshots> snapshots_;
};

}  // namespace meridian::local
