// One process's view of its region: the topology, its own name, who holds what, and who is to.
//
//     stable          reads and writes: the N primaries of the one table
//     staging         reads: the former primaries   writes: W of the former and W of the new ones
//     transitional    reads: the new primaries      writes: W of each, likewise
//
// Here a node is a member of the ring, which is one shard of a node of the topology.
//
// Everyone in src/local is handed a const reference; the machine that owns it adopts each new view
// (topology/view.h) and then tells those who keep something that was made from the ring.

#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "base/capability.h"
#include "base/ids.h"
#include "crdt/partition_key.h"
#include "crdt/row_key.h"
#include "topology/key_routing.h"
#include "topology/partition_table.h"
#include "topology/topology.h"
#include "topology/view.h"

namespace meridian::topology {

class Ring {
 public:
  // What a layout says to one region.
  struct Part {
    Topology topology;
    PartitionTable table;
  };

  // The ring of a new system. Requires a valid topology that has the process's region.
  Ring(Topology topology, ProcessId self);
  // Of a process that knows whom to ask, and holds nothing until it is told.
  static Ring Unknown(Topology topology, ProcessId self);

  // Requires a newer view that IsUsableIn this region.
  void Adopt(const View& view);

  std::uint64_t view() const { return view_; }
  bool IsKnown() const { return view_ != 0; }
  Format format() const { return format_; }
  // A region's first view, and one from an old disk, are followed by one with such a format.
  bool HasRunningFormat() const { return format_ >= kOldestRunningFormat; }
  bool Supports(Capability capability) const { return meridian::Supports(format_, capability); }
  Stage stage() const { return stage_; }
  const Topology& topology() const { return now_.topology; }
  const KeyRouting& routing() const { return routing_; }
  // Null when there was no former one.
  const Topology* former_topology() const { return former_ ? &former_->topology : nullptr; }
  // Who serves reads, and coordinates.
  const PartitionTable& table() const {
    return stage_ == Stage::kStaging ? former_->table : now_.table;
  }
  ProcessId self() const { return self_; }
  const Region& region() const { return *now_.topology.FindRegion(self_.region); }

  crdt::PartitionKey PartitionOfToken(PlacementId placement, Token token) const {
    return {placement, PartitionOf(token, now_.topology.partition_bits)};
  }
  // Whether other regions hold it as well: one held by one only has nobody to ship to.
  bool LeavesRegion(PlacementId id) const {
    const Placement* placement = now_.topology.FindPlacement(id);
    return placement != nullptr && placement->IsShared();
  }
  // Whether this region holds the placement, and is not giving it up. A home with a log is given
  // up by way of that, so the region goes on ordering it meanwhile.
  bool Serves(PlacementId id) const {
    const Placement* placement = now_.topology.FindPlacement(id);
    return placement != nullptr && (placement->HasLog() ? placement->replicas.contains(self_.region)
                                                        : placement->IsServedIn(self_.region));
  }
  // Whether this region has given the placement up, so that its rows here are to be erased.
  bool WasReleased(PlacementId id) const {
    const Placement* placement = now_.topology.FindPlacement(id);
    return placement != nullptr && placement->HasReleased(self_.region);
  }
  // Null when this region does not hold the placement.
  const PreferenceList* ListOf(crdt::PartitionKey key) const {
    return table().ListOf(key.placement, key.partition);
  }
  // Whose W primaries a write must reach besides those of ListOf; null when there are none.
  const PreferenceList* AlsoWrittenTo(crdt::PartitionKey key) const;
  ProcessId Process(NodeId node) const { return NodeProcess(self_.region, node); }
  // True when this process is one of the N primaries of the partition, for reads.
  bool IsMine(crdt::PartitionKey key) const {
    return self_.role == Role::kNode && IsPrimary(ListOf(key), {self_.number});
  }
  // Whether the node takes part in writes of the partition.
  bool IsWritten(crdt::PartitionKey key, NodeId node) const {
    return IsPrimary(ListOf(key), node) || IsPrimary(AlsoWrittenTo(key), node);
  }
  // Whether the node is to be filled before anybody reads the partition from it.
  bool GainsPartition(crdt::PartitionKey key, NodeId node) const {
    return stage_ == Stage::kStaging && IsPrimary(AlsoWrittenTo(key), node) &&
           !IsPrimary(ListOf(key), node);
  }
  // Whether reads wait for the node to have all that the former primaries hold: it gains the
  // partition, or keeps it while N goes down. Two that stay of five may both lack a write.
  bool MustCatchUp(crdt::PartitionKey key, NodeId node) const {
    if (stage_ != Stage::kStaging || !IsPrimary(AlsoWrittenTo(key), node)) return false;
    return GainsPartition(key, node) || AlsoWrittenTo(key)->primaries < ListOf(key)->primaries;
  }
  // Whether the region does not hold all rows of the placement yet: then nobody reads them here.
  bool IsJoining(PlacementId placement) const {
    return std::ranges::find(joining_, placement) != joining_.end();
  }
  bool IsJoining() const { return !joining_.empty(); }
  // The epoch at which this region was removed from the system; 0: it was not.
  Epoch removed() const { return removed_; }
  // All partitions of the placements that this region holds, ascending.
  std::vector<crdt::PartitionKey> Partitions() const;
  // Nodes of the present and the former topology in this region, ascending.
  const std::vector<NodeId>& Nodes() const { return nodes_; }
  // Whether the present topology has this process.
  bool HasSelf() const { return self_.role == Role::kGateway || HasNode({self_.number}); }
  bool HasNode(NodeId node) const;
  // Whether it has the node that runs this shard, perhaps with too few shards for it.
  bool HasOwnNode() const { return self_.role == Role::kGateway || HasNode(own_node_); }

  // This process's shard. A gateway has 0.
  unsigned shard() const { return shard_; }
  // So many shards of each node serve reads.
  unsigned serving_shards() const { return serving_shards_; }
  // So many have to run, which includes those that are filled or that hand their rows on.
  unsigned running_shards() const { return running_shards_; }
  // These two split the id of one of Nodes.
  NodeId NodeOf(NodeId member) const { return running_shards_ > 1 ? NodeOfMember(member) : member; }
  unsigned ShardOf(NodeId member) const { return running_shards_ > 1 ? ShardOfMember(member) : 0; }
  // Whether the member is a shard of this process's own node.
  bool IsLocal(NodeId member) const { return NodeOf(member) == own_node_; }
  // Returns the present topology or the former one if it has the process, or else null.
  const Topology* TopologyWith(ProcessId process) const {
    if (now_.topology.Has(process)) return &now_.topology;
    return former_ && former_->topology.Has(process) ? &former_->topology : nullptr;
  }
  // Returns the names of the nodes that run these members, each once.
  std::vector<std::string> NamesOf(const std::vector<NodeId>& members) const;

  // Whether garbage collection goes on without the node (local/collection/dead_nodes.h).
  bool IsLeftOut(NodeId node) const { return std::ranges::binary_search(left_out_, node); }
  // See View::lists_since.
  std::uint64_t lists_since() const { return lists_since_; }
  // Whether some member is neither a primary nor a fallback of some partition.
  bool HasShortLists() const { return has_short_lists_; }

 private:
  void IndexNodes();
  static bool IsPrimary(const PreferenceList* list, NodeId node) {
    return list != nullptr && list->IsPrimary(node);
  }
  Ring(ProcessId self, Topology topology);

  ProcessId self_;
  NodeId own_node_;  // A gateway has 0.
  unsigned shard_ = 0;
  unsigned serving_shards_ = 1;
  unsigned running_shards_ = 1;
  std::uint64_t view_ = 0;
  Stage stage_ = Stage::kStable;
  Format format_ = kOldestFormat;
  Part now_;
  std::optional<Part> former_;
  KeyRouting routing_;
  std::vector<PlacementId> joining_;
  Epoch removed_;
  std::vector<NodeId> left_out_;
  std::uint64_t lists_since_ = 0;
  std::vector<NodeId> nodes_;
  bool has_short_lists_ = false;
};

}  // namespace meridian::topology
