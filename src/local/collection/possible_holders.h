// The nodes of a region that may hold rows of a partition, so that garbage collection must ask them
// (docs/adr/0044-large-systems.md).
//
// These are the nodes of the partition's preference list, and all strays. When the lists change,
// every node becomes a stray, because it may keep hints or copies by the former lists. It is
// cleared once it has none left, and then takes none until the lists change again. So the set of
// cleared nodes only grows, and spreads by gossip (clearance.h). Knowing too few of them is safe.

#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "local/messages/collection_messages.h"
#include "topology/ring.h"

namespace meridian::local {

class PossibleHolders {
 public:
  // The ring must outlive this object.
  explicit PossibleHolders(const topology::Ring& ring) : ring_(ring) {}

  // Without this every node counts as a stray, and nobody is cleared.
  bool AreBounded() const;
  // These two are ascending, and include nodes that the view leaves out.
  std::vector<NodeId> Strays() const;
  std::vector<NodeId> Of(crdt::PartitionKey key) const;

  // Returns whether any of them was news.
  bool Merge(const ClearedNodes& told);
  ClearedNodes Cleared() const;
  bool IsCleared(NodeId node) const;
  // Whether there is anything left to find out by gossip.
  bool AwaitsAny() const { return AreBounded() && !Strays().empty(); }

 private:
  const topology::Ring& ring_;
  std::uint64_t lists_since_ = 0;  // The set below is about these lists.
  std::set<NodeId> cleared_;
};

}  // namespace meridian::local
