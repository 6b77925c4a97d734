// A read-only copy of a seen vector, in one allocation and about a third of the memory.
//
// A vector gains an entry with each start of a writer, and a node remembers several earlier states
// of each one.

#pragma once

#include <vector>

#include "crdt/seen_vector.h"

namespace meridian::local {

class SeenSnapshot {
 public:
  SeenSnapshot() = default;
  explicit SeenSnapshot(const crdt::SeenVector& seen);

  bool Contains(const crdt::Dot& dot) const;
  bool IsCoveredBy(const crdt::SeenVector& other) const;
  crdt::SeenVector Without(const crdt::SeenVector& other) const;
  crdt::SeenVector ToVector() const { return Without({}); }

 private:
  struct Run {
    Actor actor;
    crdt::Interval sequences;

    bool IsIn(const crdt::SeenVector& seen) const;
  };

  std::vector<Run> runs_;  // They ascend by actor, and then by sequence.
};

}  // namespace meridian::local
