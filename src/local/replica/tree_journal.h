// What each turn has added to the leaves of the Merkle trees, so that a start reads no rows.
//
//     tree   "sums" | number (8)   ->   version | list of (partition, leaf, lasting, expiring)
//
// An entry is in the batch of the rows that it tells of. A snapshot names the first entry that it
// lacks, and entries go once all snapshots have them. The last one stays, to keep the numbers
// rising.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/turn.h"
#include "crdt/merkle_tree.h"
#include "crdt/partition_key.h"

namespace meridian::local {

inline constexpr ByteView kTreeJournalPrefix = "sums";

struct LeafChange {
  crdt::PartitionKey partition;
  std::uint16_t leaf = 0;
  crdt::Sums sums;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(partition, leaf, sums.lasting, sums.expiring);
  }
};

class TreeJournal {
 public:
  // Reads the stored entries. `turn` must outlive this object.
  explicit TreeJournal(Turn& turn);

  // Returns the stored changes of a partition from that entry on. It returns nothing if an entry is
  // missing or damaged, and after EndReplay.
  std::optional<std::vector<LeafChange>> Replay(crdt::PartitionKey partition, std::uint64_t from);
  // Returns the partitions whose stored changes nobody has asked for.
  std::vector<crdt::PartitionKey> EndReplay();

  // Returns the number of the entry that the open turn will write.
  std::uint64_t open() const { return open_; }
  void Add(const LeafChange& change) { changes_.push_back(change); }
  // A snapshot has the partition's changes up to now, or the partition is gone.
  void DropOpen(crdt::PartitionKey partition);
  void EraseBelow(std::uint64_t number);
  // Call this at the end of each turn.
  void Flush();

 private:
  struct Stored {
    std::uint64_t number = 0;
    LeafChange change;
  };

  Turn& turn_;
  std::uint64_t first_ = 1;  // No entry is stored below this.
  std::uint64_t open_ = 1;
  std::vector<LeafChange> changes_;
  bool may_replay_ = true;
  std::map<crdt::PartitionKey, std::vector<Stored>> stored_;
};

}  // namespace meridian::local
