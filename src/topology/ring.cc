#include "topology/ring.h"

#include <algorithm>
#include <set>

namespace meridian::topology {

Ring::Ring(ProcessId self, Topology topology)
    : self_(self), now_{std::move(topology), {}}, routing_(now_.topology) {
  if (self.role != Role::kNode) return;
  const Region* const region = now_.topology.FindRegion(self.region);
  const Node* const node = region == nullptr ? nullptr : region->NodeOf({self.number});
  own_node_ = node == nullptr ? NodeId{self.number} : node->id;
  if (own_node_.value != self.number) shard_ = ShardOfMember({self.number});
}

Ring::Ring(Topology topology, ProcessId self) : Ring(self, std::move(topology)) {
  view_ = 1;
  now_.table = PartitionTable::Build(now_.topology, self.region);
  IndexNodes();
}

Ring Ring::Unknown(Topology topology, ProcessId self) {
  Ring ring(self, std::move(topology));
  ring.IndexNodes();
  return ring;
}

void Ring::Adopt(const View& view) {
  MERIDIAN_CHECK(view.number > view_ && IsUsableIn(view, self_.region));
  const auto part_of = [&](const Layout& layout) {
    return Part{layout.topology, layout.tables.at(self_.region)};
  };
  view_ = view.number;
  stage_ = view.stage;
  format_ = view.format;
  now_ = part_of(view.layout);
  routing_ = KeyRouting(now_.topology);
  former_.reset();
  if (view.former) former_ = part_of(*view.former);
  joining_ = view.joining;
  removed_ = view.removed;
  left_out_ = view.left_out;
  lists_since_ = view.lists_since;
  IndexNodes();
}

const PreferenceList* Ring::AlsoWrittenTo(crdt::PartitionKey key) const {
  if (stage_ == Stage::kStable) return nullptr;
  const PartitionTable& other = stage_ == Stage::kStaging ? now_.table : former_->table;
  const PreferenceList* list = ListOf(key);
  const PreferenceList* also = other.ListOf(key.placement, key.partition);
  if (list == nullptr || also == nullptr) return also;
  std::vector<NodeId> one = list->Primaries();
  std::vector<NodeId> two = also->Primaries();
  std::ranges::sort(one);
  std::ranges::sort(two);
  return one == two ? nullptr : also;
}

std::vector<crdt::PartitionKey> Ring::Partitions() const {
  std::vector<crdt::PartitionKey> keys;
  if (!IsKnown()) return keys;
  for (const Placement& placement : now_.topology.placements) {
    if (!placement.replicas.contains(self_.region)) continue;
    for (std::uint32_t p = 0; p < now_.topology.partitions(); ++p) {
      keys.push_back({placement.id, {static_cast<std::uint16_t>(p)}});
    }
  }
  return keys;
}

void Ring::IndexNodes() {
  if (now_.topology.FindRegion(self_.region) == nullptr) return;
  std::set<NodeId> nodes;
  for (const NodeId member : region().Members()) nodes.insert(member);
  serving_shards_ = running_shards_ = region().shards;
  const Region* former = former_ ? former_->topology.FindRegion(self_.region) : nullptr;
  if (former != nullptr) {
    for (const NodeId member : former->Members()) nodes.insert(member);
    running_shards_ = std::max(running_shards_, former->shards);
    if (stage_ == Stage::kStaging) serving_shards_ = former->shards;
  }
  nodes_.assign(nodes.begin(), nodes.end());
  has_short_lists_ = now_.table.HasShortLists(region());
}

bool Ring::HasNode(NodeId node) const {
  return region().HasMember(node);
}

std::vector<std::string> Ring::NamesOf(const std::vector<NodeId>& members) const {
  std::vector<std::string> names;
  for (const NodeId member : members) {
    std::string name = now_.topology.NameOf(Process(NodeOf(member)));
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace meridian::topology
