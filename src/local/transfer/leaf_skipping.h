// Which Merkle leaves a pass need not read (docs/adr/0074-page-streams.md).
//
// A source skips a leaf if both of these hold:
//
//     its sum is the asker's                         so both show the same values
//     no dot that the asker lacks is logged for it   so the source has no tombstone to send
//
// The asker's sums are those of one moment, its baseline. What has arrived there since, the source
// therefore does not show in a skipped leaf.

#pragma once

#include <bitset>
#include <cstdint>
#include <vector>

#include "local/messages/fill_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

using LeafSet = std::bitset<crdt::MerkleTree::kLeaves>;

// A key outside the partition gets the nearest leaf.
std::size_t LeafOfKey(crdt::PartitionKey partition, ByteView storage_key, unsigned partition_bits);

// The storage keys of neighbouring leaves.
struct LeafRun {
  Bytes begin;
  Bytes end;  // It is exclusive, and empty at the end of the column.
};
// Returns the parts of a partition that are not skipped, behind the key `after` and up to the key
// `to`. An empty key sets no bound.
std::vector<LeafRun> RunsToRead(crdt::PartitionKey partition, unsigned partition_bits,
                                const LeafSet& skipped, const Bytes& after, const Bytes& to);

// What an asker's copy was like when its pass began.
struct LeafBaseline {
  // It has no sums while the trees are incomplete.
  static LeafBaseline Of(const Replica& replica, crdt::PartitionKey partition);

  std::vector<OfferedLeaf> sums;
  crdt::SeenVector seen;
  std::uint64_t rows_restored = 0;  // Only the audit brings back a version that was seen before.
};

// Returns the leaves that have these sums now. One that is not listed has the sum 0.
LeafSet LeavesWithSums(const Replica& replica, crdt::PartitionKey partition,
                       const std::vector<OfferedLeaf>& sums);

// The source's side of one stream. It reads each log row once.
class LeafSkipper {
 public:
  // It may be rehearsed.
  LeafSet Skippable(const Replica& replica, const FillRequest& ask);

 private:
  void ReadLog(const Replica& replica, const FillRequest& ask);

  crdt::SeenVector examined_;
  LeafSet logged_;  // These have an examined dot that the asker lacks.
};

}  // namespace meridian::local
