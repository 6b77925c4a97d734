// The sums of the expired versions that a replica has erased from a partition in the last minutes.
//
// Replicas erase an expired version at different moments, so the sums of what they store differ for
// as long as values expire. A comparison therefore adds what each has erased since an instant that
// the asker names. Erasing a version then moves its print and does not change the total.
//
// This only saves work. The sums are kept in memory, and a replica that lacks some of them has rows
// listed that turn out to be right.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "crdt/merkle_tree.h"

namespace meridian::local {

// The scope of a comparison that begins now. What expired before its instant has usually been
// erased everywhere.
crdt::TtlScope ScopeWithErasures(std::uint64_t now_ms);

class RecentErasures {
 public:
  void Add(std::size_t leaf, std::uint64_t expires_ms, std::uint64_t print);
  // Appends the trees of what has been erased within the scope.
  void AppendTo(std::vector<const crdt::MerkleTree*>& trees, crdt::TtlScope scope) const;
  // Frees what no comparison will ask for any more.
  void Forget(std::uint64_t now_ms);

 private:
  // A tree for each window of time, by the instant at which the window begins.
  std::map<std::uint64_t, crdt::MerkleTree> windows_;
};

}  // namespace meridian::local
