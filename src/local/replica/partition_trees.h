// The Merkle trees of a node's partitions: kept up on the write path, in memory, exact after a
// crash.
//
//     tree   "snap" | placement (2) | partition (2)               -> version | root | seen digest
//            "leaf" | placement (2) | partition (2) | branch (1)  -> version | its 32 leaves
//            "mark" | placement (2) | partition (2) | leaf (2)    -> nothing: recount this leaf
//            "ttls" and "ttll": as "snap" and "leaf", for the tree of versions with a TTL
//            "from" | placement (2) | partition (2)               -> version | a journal entry
//
// A snapshot is written in the batch of its partition's seen checkpoint, branches that changed
// only. A start adds what has changed since from the journal (tree_journal.h),
// and "from" names the first entry for that. Without it, the log's tail names the rows that have
// changed, and their leaves are recounted from disk; a change that logs no dot then marks its leaf.
// A snapshot that is missing, of another checkpoint or damaged: the partition is recounted.
//
// Format 2 has no snapshots of the tree of versions with a TTL. Where a start finds such versions
// and no snapshot of them, a cursor counts them. Until it has ended, that tree proves nothing.

#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/turn.h"
#include "crdt/merkle_tree.h"
#include "local/replica/partition_log.h"
#include "local/replica/recent_erasures.h"
#include "local/replica/tree_journal.h"

namespace meridian::local {

// The sum of several trees. It is valid until one of them changes.
class SummedTrees {
 public:
  explicit SummedTrees(std::vector<const crdt::MerkleTree*> trees) : trees_(std::move(trees)) {}

  std::uint64_t root() const;
  std::uint64_t branch(std::size_t branch) const;
  std::uint64_t leaf(std::size_t leaf) const;

 private:
  std::vector<const crdt::MerkleTree*> trees_;
};

class PartitionTrees final : public LogFollower {
 public:
  // Both must outlive this object.
  PartitionTrees(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // Call this before the log loads. Flush must then be called at the end of each turn.
  void OpenJournal() { journal_.emplace(turn_); }
  // Call this once the node's start has loaded all its partitions.
  void EndReplay();
  void Flush();

  bool OnCheckpointRead(crdt::PartitionKey key, std::uint64_t digest) override;
  void OnTail(crdt::PartitionKey key, ByteView storage_key) override;
  void OnCheckpoint(crdt::PartitionKey key, std::uint64_t digest) override;
  bool WantsCheckpoint(crdt::PartitionKey key) const override;
  // After the log has loaded: recounts what may have changed.
  void FinishLoad();
  // How a partition's live versions differ from those at its checkpoint.
  struct Replayed {
    std::uint64_t root_before = 0;      // This is what RootOfBoth was then.
    std::vector<std::uint16_t> leaves;  // These have changed since. One may be named often.
  };
  // Call this after OnCheckpointRead. It returns nothing unless the journal has every change.
  std::optional<Replayed> TakeReplayed(crdt::PartitionKey key);

  // A row is being changed in this turn. `logged`: a dot was logged for it in the same batch.
  void Change(crdt::PartitionKey key, Token token, ByteView storage_key, const crdt::Row& before,
              const crdt::Row& after, bool logged);
  // A row is being repaired in this turn. A tree that disagrees with the disk has what the disk
  // should have, and stays as it is.
  void Repair(crdt::PartitionKey key, Token token, ByteView storage_key, const crdt::Row& before,
              const crdt::Row& after);
  // The version is being erased because it has expired.
  void NoteErased(crdt::PartitionKey key, ByteView storage_key, const crdt::Version& version);
  void ForgetOldErasures(std::uint64_t now_ms);

  // Told of every change of a row's share of its leaf, before the trees have it.
  using SumsWatcher =
      std::function<void(crdt::PartitionKey, std::size_t leaf, ByteView storage_key, crdt::Sums)>;
  void WatchSums(SumsWatcher watcher) { watchers_.push_back(std::move(watcher)); }

  // Whether format 3 is in force, and the versions with a TTL of all partitions have been counted.
  bool CoversTtl() const { return uncounted_.empty(); }
  bool IsCounting() const { return !uncounted_.empty(); }
  // Goes on with that count for about so many rows or bytes.
  void Count(std::size_t rows_max, std::size_t bytes_max);

  // What a comparison of this scope compares.
  SummedTrees Compared(crdt::PartitionKey key, crdt::TtlScope scope) const;
  std::uint64_t RootOfBoth(crdt::PartitionKey key) const;
  // Of the lasting versions.
  std::uint64_t RootOf(crdt::PartitionKey key) const;
  std::uint64_t LeafOf(crdt::PartitionKey key, std::size_t leaf) const;
  // Whether rows with these sums are what the trees have for the leaf, or for the whole partition.
  // Versions with a TTL are checked only if CoversTtl().
  bool LeafMatches(crdt::PartitionKey key, std::size_t leaf, crdt::Sums sums) const;
  bool RootMatches(crdt::PartitionKey key, crdt::Sums sums) const;
  // What the leaf's rows on disk add up to, this turn's included.
  crdt::Sums Recount(crdt::PartitionKey key, std::size_t leaf) const;
  // What is on disk is right, as far as this region can tell.
  void Adopt(crdt::PartitionKey key, std::size_t leaf, crdt::Sums sums);
  // Whether that was done since the start: another region may know better.
  bool IsAdopted(crdt::PartitionKey key, std::size_t leaf) const;
  // The leaf's rows change behind this tree's back: recount it at the next start.
  void Mark(crdt::PartitionKey key, std::size_t leaf);
  // The partition is no longer held here.
  void Drop(crdt::PartitionKey key);

  std::uint64_t recounted_rows() const { return recounted_rows_; }  // at the start

 private:
  static constexpr std::size_t kBranches = crdt::MerkleTree::kBranches;
  struct Kept {
    std::bitset<kBranches> changed;  // since the snapshot
    crdt::MerkleTree tree;

    void Add(std::size_t leaf, std::uint64_t change);
  };
  struct State {
    Kept lasting;
    std::unique_ptr<Kept> expiring;  // It is null until it is needed.
    bool has_ttl_snapshot = false;
    bool is_journaled = false;        // Its snapshot on disk names an entry of the journal.
    std::uint64_t first_unsaved = 0;  // This entry has its first change since then, if any.
    std::optional<Replayed> replayed;
    RecentErasures erasures;
    std::bitset<crdt::MerkleTree::kLeaves> dirty;   // while loading: not to be trusted
    std::bitset<crdt::MerkleTree::kLeaves> marked;  // marks on disk
    std::bitset<crdt::MerkleTree::kLeaves> adopted;

    crdt::Sums SumsAt(std::size_t leaf) const;
    void Add(std::size_t leaf, crdt::Sums change);
    void Set(std::size_t leaf, crdt::Sums sums);
  };
  // Beside each other, where nodes of a map that big would each be far away: every put looks one
  // up.
  struct Place {
    crdt::PartitionKey key;
    std::unique_ptr<State> state;
  };
  State& At(crdt::PartitionKey key);                // made when it is not there
  const State* Find(crdt::PartitionKey key) const;  // Null: no row of it was ever stored.
  std::size_t LeafOfRow(ByteView storage_key) const;
  void Apply(crdt::PartitionKey key, Token token, ByteView storage_key, crdt::Sums change,
             bool logged);
  void LoadExpiring(crdt::PartitionKey key, std::uint64_t digest, State& state);
  // Returns false if the snapshot needs a journal that cannot be had.
  bool Replay(crdt::PartitionKey key, State& state);
  void Distrust(crdt::PartitionKey key);
  bool KeepsTtlSnapshot(crdt::PartitionKey key, const State& state) const;
  void LoadMarks(crdt::PartitionKey key, State& state) const;
  void EraseMarks(crdt::PartitionKey key);
  void VisitLeaf(crdt::PartitionKey key, std::size_t leaf,
                 const std::function<void(const Entry&)>& visit) const;
  void RecountDirty(crdt::PartitionKey key, State& state);
  void RecountAll(crdt::PartitionKey key, State& state);

  const topology::Ring& ring_;
  Turn& turn_;
  std::vector<Place> places_;  // ascending keys
  // Of these partitions, only the rows below the storage key are in the tree of versions with a
  // TTL.
  std::map<crdt::PartitionKey, Bytes> uncounted_;
  std::vector<SumsWatcher> watchers_;
  std::optional<TreeJournal> journal_;
  bool may_trim_journal_ = false;  // A snapshot was written, or a partition dropped, in this turn.
  std::uint64_t recounted_rows_ = 0;
};

}  // namespace meridian::local
