// Watches what nodes take out of their logs.
//
//     node 1.2 erases the log row of A:1, milk = 1      then nobody shows A:1 any more, on no disk
//     at rest                                           only what is shown has a log row, and
//                                                       nothing is left of what was deleted
//
// The first is the promise of the stable cut (local/collection/stable_cut.h): all primaries of all
// regions hold what overwrote it, also those that are down. Nothing is judged of a disk that was
// replaced or that is being filled. The second is why disks do not grow.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ports.h"
#include "crdt/dot.h"
#include "crdt/partition_key.h"
#include "sim/checkers/violations.h"

namespace meridian::sim {

class SimCluster;

crdt::PartitionKey PartitionOfLogKey(ByteView key);

class CollectionChecker {
 public:
  void OnApplied(ProcessId process, const WriteBatch& batch);
  // The node has this disk when it starts again, on which less may be done than was seen.
  void OnRestart(ProcessId process, const Storage& disk);
  // Every second or so.
  void Look(const SimCluster& cluster, Violations& violations);

  std::size_t trimmed() const { return trimmed_; }

 private:
  struct Erased {
    ProcessId node;
    crdt::PartitionKey partition;
    crdt::Dot dot;
    Bytes row;  // its key
  };

  std::map<Bytes, Bytes> rows_;  // of every log row there ever was: its row
  // Partitions that a node gives up, as log keys begin: what leaves with them was not trimmed.
  std::set<std::pair<ProcessId, Bytes>> leaving_;
  std::uint64_t passed_ms_ = 0;   // the latest time that any clock has shown
  std::set<RegionId> were_away_;  // nobody waited for these; twin_checker.h judges them
  std::set<ProcessId> were_left_out_;
  std::set<Bytes> trimmed_by_present_;  // These are log keys, of regions that were never away.
  std::vector<Erased> erased_;          // since the last look
  std::size_t trimmed_ = 0;
};

// A log row of something that its row does not show.
std::optional<std::string> ComplaintOfLogs(const SimCluster& cluster);
// A row that shows nothing but that it was deleted, and might be gone.
std::optional<std::string> ComplaintOfDeleted(const SimCluster& cluster);

// A counter that is still to be folded, or a set whose life has ended and is still there. What is
// stamped ahead waits for the clocks, so hidden rows count only if `clocks_agree`.
std::optional<std::string> ComplaintOfSweeps(const SimCluster& cluster, bool clocks_agree = true);

}  // namespace meridian::sim
