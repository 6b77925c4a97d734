// The Merkle trees of one partition: what its live versions add up to. One tree is for the versions
// that have a TTL, and one for those that last.
//
//     root ── 32 branches ── 1024 leaves     a leaf: the ten bits of a token below its partition's
//     leaf = sum mod 2^64 over its rows' live versions of XXH3(storage key, dot, stamp, value)
//
// Sums, so a write changes a leaf by new minus old and nothing is read for it; not XOR, in which
// two equal mistakes vanish. Values are part of it because rot changes them under the same dot.
// Tombstones and contexts are not: replicas collect them at different times. The same in every
// region, whatever its ring; Q is the same everywhere.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/bytes.h"
#include "base/codec.h"
#include "crdt/partition_key.h"
#include "crdt/row.h"

namespace meridian::crdt {

class MerkleTree {
 public:
  static constexpr std::size_t kBranches = 32;
  static constexpr std::size_t kLeavesPerBranch = 32;
  static constexpr std::size_t kLeaves = kBranches * kLeavesPerBranch;
  static constexpr unsigned kLeafBits = 10;

  // Requires leaf < kLeaves, as do all below.
  void Add(std::size_t leaf, std::uint64_t change) {
    leaves_[leaf] += change;
    branches_[leaf / kLeavesPerBranch] += change;
    root_ += change;
  }
  void Set(std::size_t leaf, std::uint64_t sum) { Add(leaf, sum - leaves_[leaf]); }

  std::uint64_t root() const { return root_; }
  const std::array<std::uint64_t, kBranches>& branches() const { return branches_; }
  std::uint64_t leaf(std::size_t leaf) const { return leaves_[leaf]; }

  friend bool operator==(const MerkleTree&, const MerkleTree&) = default;

 private:
  std::uint64_t root_ = 0;
  std::array<std::uint64_t, kBranches> branches_{};
  std::array<std::uint64_t, kLeaves> leaves_{};
};

// The leaf of a token in its partition's tree. Requires partition_bits in 0..14.
std::size_t LeafOf(Token token, unsigned partition_bits);

// Where the rows of a leaf are in the `data` column: [LeafBegin(leaf), LeafBegin(leaf + 1)), and
// those of the partition from leaf 0 to kLeaves. Empty: to the end of the column.
Bytes LeafBegin(PartitionKey key, std::size_t leaf, unsigned partition_bits);

// What one version stands for in a row.
std::uint64_t PrintOf(ByteView storage_key, const Version& version);

// A sum for each of a partition's two trees.
struct Sums {
  std::uint64_t lasting = 0;
  std::uint64_t expiring = 0;

  Sums& operator+=(const Sums& other) {
    lasting += other.lasting;
    expiring += other.expiring;
    return *this;
  }
  friend bool operator==(const Sums&, const Sums&) = default;
};
// What a row adds to its leaf.
Sums SumsOf(ByteView storage_key, const Row& row);
// The same for the tree of lasting versions alone.
inline std::uint64_t SumOf(ByteView storage_key, const Row& row) {
  return SumsOf(storage_key, row).lasting;
}
// SumsOf(after) - SumsOf(before); versions of both cost nothing.
Sums SumChange(ByteView storage_key, const Row& before, const Row& after);

// Which versions with a TTL a comparison adds to the lasting ones. By default it adds none, which
// is all that format 2 knows. Otherwise it adds those that are stored, and those that were erased
// and expired at `erased_from_ms` or later (local/replica/recent_erasures.h).
//
// It must be the last field of a message. The default takes no bytes there, so the message is then
// what release 0.2 sends and reads.
struct TtlScope {
  std::uint64_t erased_from_ms = 0;

  static TtlScope StoredOnly() { return {UINT64_MAX}; }
  bool IsOn() const { return erased_from_ms != 0; }
  TtlScope OnlyIf(bool condition) const { return condition ? *this : TtlScope{}; }

  template <class Archive>
  void save(Archive& archive) const {
    if (IsOn()) archive(Fixed64{erased_from_ms});
  }
  template <class Archive>
  void load(Archive& archive) {
    if (archive.empty()) return;
    Fixed64 from;
    archive(from);
    codec::Require(from.value != 0, "a scope of nothing");
    erased_from_ms = from.value;
  }
};

}  // namespace meridian::crdt
