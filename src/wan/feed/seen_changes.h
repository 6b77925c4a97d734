// Which entries of a node's seen vectors have changed since a report to a gateway.
//
// A vector has an entry for every start of every writer, and only those of running writers change.
// Changes are found by comparing when a report is made, so writes pay nothing for this.

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "crdt/partition_key.h"

namespace meridian::wan {

class SeenChanges {
 public:
  // `changed_at` and `since` count the changes of the log (PartitionLog::changes). Call this for
  // every report in which the partition appears.
  crdt::SeenVector Since(crdt::PartitionKey key, const crdt::SeenVector& seen,
                         std::uint64_t changed_at, std::uint64_t since);
  // After these, all entries count as changed with the partition's next change.
  void Forget(crdt::PartitionKey key) { compared_.erase(key); }
  void ForgetAll() { compared_.clear(); }

 private:
  struct Compared {
    Actor actor;
    crdt::IntervalSet sequences;
    std::uint64_t changed_at = 0;
  };

  std::map<crdt::PartitionKey, std::vector<Compared>> compared_;  // Actors ascend.
};

}  // namespace meridian::wan
