// The snapshots of the index of keys, which spare a start the pass over the rows.
//
//     tree   "keys" | placement (2) | partition (2)              -> version | Head
//            "keyb" | placement (2) | partition (2) | piece (1)  -> version | buckets by namespace
//
// A piece has the buckets that begin in one 32nd of the partition, and is written only if it has
// changed. Release 0.3 neither reads nor updates these entries, so a snapshot names the state that
// it describes, and is used for no other.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>

#include "base/turn.h"
#include "local/replica/key_buckets.h"
#include "topology/ring.h"

namespace meridian::local {

using KeyTables = std::map<NamespaceId, KeyBuckets>;

// Identifies the rows of a partition at one of its checkpoints.
struct CheckpointPrint {
  Fixed64 seen;  // This is the digest of the seen vector.
  Fixed64 root;  // This is the sum of the roots of both Merkle trees.

  friend bool operator==(const CheckpointPrint&, const CheckpointPrint&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(seen, root);
  }
};

class KeyIndexStore {
 public:
  struct Snapshot {
    CheckpointPrint checkpoint;
    std::uint64_t as_of_ms = 0;
    KeyTables tables;
  };

  // Both must outlive this object.
  KeyIndexStore(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // Returns nothing if the snapshot is missing or damaged. This may wait for the disk.
  std::optional<Snapshot> Load(crdt::PartitionKey key);
  void Save(crdt::PartitionKey key, CheckpointPrint checkpoint, std::uint64_t as_of_ms,
            const KeyTables& tables);
  // Erases the entries that Load has found or Save has written.
  void Erase(crdt::PartitionKey key);

 private:
  static constexpr unsigned kPieceBits = 5;
  static constexpr std::size_t kPieces = std::size_t{1} << kPieceBits;
  // These are hashes of the stored pieces. A piece that is not stored has 0.
  using Prints = std::array<std::uint64_t, kPieces>;

  const topology::Ring& ring_;
  Turn& turn_;
  std::map<crdt::PartitionKey, Prints> stored_;
};

}  // namespace meridian::local
