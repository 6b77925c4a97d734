#include "topology/topology.h"

#include <algorithm>

#include "topology/databases.h"

namespace meridian::topology {
namespace {

constexpr std::uint64_t kEpochsOfOne = 1'000'000;

// The first item whose member equals `wanted`; null when there is none.
template <class Item, class Member>
const Item* Find(const std::vector<Item>& items, Member Item::*member, const Member& wanted) {
  const auto found = std::ranges::find(items, wanted, member);
  return found == items.end() ? nullptr : &*found;
}

}  // namespace

Address Listening(const Address& address) {
  const bool is_name = !IsAddress(address.host) && address.host != "localhost";
  const std::string own = is_name ? "0.0.0.0" : address.host;
  return {address.listen_host.empty() ? own : address.listen_host,
          address.listen_port == 0 ? address.port : address.listen_port};
}

std::vector<NodeId> Region::Members() const {
  std::vector<NodeId> members;
  members.reserve(nodes.size() * shards);
  for (unsigned shard = 0; shard < shards; ++shard) {
    for (const Node& node : nodes) members.push_back(MemberId(node.id, shard));
  }
  return members;
}

bool Region::HasMember(NodeId member) const {
  const Node* const node = NodeOf(member);
  return node != nullptr && (node->id == member || ShardOfMember(member) < shards);
}

const Node* Region::NodeOf(NodeId member) const {
  const bool may_be_shard = AllowsShards() && ShardOfMember(member) < kShardsMax;
  return Find(nodes, &Node::id, may_be_shard ? NodeOfMember(member) : member);
}

std::map<RegionId, std::uint32_t> Placement::Staying() const {
  std::map<RegionId, std::uint32_t> staying = replicas;
  staying.erase(leaving);
  return staying;
}

bool Placement::HasReleased(RegionId region) const {
  return std::ranges::find(released, region) != released.end();
}

const Region* Topology::FindRegion(RegionId id) const {
  return Find(regions, &Region::id, id);
}

const Region* Topology::FindRegion(const std::string& name) const {
  return Find(regions, &Region::name, name);
}

const Region* Topology::DecidingRegion() const {
  const Region* named = FindRegion(decided_by);
  if (named != nullptr && Serves(*named)) return named;
  const auto found = std::ranges::find_if(
      regions, [](const Region& region) { return !region.nodes.empty() && Serves(region); });
  return found == regions.end() ? nullptr : &*found;
}

bool Topology::IsRemoved(RegionId id) const {
  const Region* region = FindRegion(id);
  return region != nullptr && region->state == RegionState::kRemoved;
}

bool Topology::IsAway(RegionId id) const {
  const Region* region = FindRegion(id);
  return region != nullptr && region->away && region->state != RegionState::kRemoved;
}

const Placement* Topology::FindPlacement(PlacementId id) const {
  return Find(placements, &Placement::id, id);
}

bool Topology::MayEnter(PlacementId placement, RegionId region) const {
  const Placement* found = FindPlacement(placement);
  return found != nullptr && (!found->restricted || found->replicas.contains(region));
}

const Namespace* Topology::FindNamespace(NamespaceId id) const {
  return Find(namespaces, &Namespace::id, id);
}

const Namespace* Topology::FindNamespace(const std::string& name) const {
  return Find(namespaces, &Namespace::name, name);
}

bool Topology::Syncs(NamespaceId id) const {
  const Namespace* space = FindNamespace(id);
  return space == nullptr || space->durability == Durability::kSync;
}

bool Topology::HasKeyRoutes() const {
  const auto has_route = [](const Namespace& space) {
    return !space.prefixes.empty() || space.is_leaving;
  };
  return key_move || committed_moves != 0 || last_edit ||
         std::ranges::any_of(namespaces, has_route);
}

bool Topology::HasSoundKeyRoutes() const {
  const auto is_numbered = [](const Namespace& space) {
    return space.database ? *space.database <= kDatabaseMax : space.prefixes.empty();
  };
  if (!std::ranges::all_of(namespaces, is_numbered)) return false;
  const std::vector<KeyRoute> stated = StatedRoutesOf(*this);
  const auto has_rest = [](const std::vector<KeyRoute>& routes, std::uint16_t database) {
    return std::ranges::any_of(routes, [&](const KeyRoute& route) {
      return route.database == database && route.prefix.empty();
    });
  };
  const auto is_beside_rest = [&](const Namespace& space) {
    return space.prefixes.empty() || has_rest(stated, space.database.value_or(0));
  };
  if (!std::ranges::all_of(namespaces, is_beside_rest)) return false;
  return !key_move || std::ranges::all_of(key_move->former, [&](const KeyRoute& route) {
    return FindNamespace(route.space) != nullptr && has_rest(key_move->former, route.database) &&
           has_rest(stated, route.database);
  });
}

bool Topology::Has(ProcessId process) const {
  const Region* const region = FindRegion(process.region);
  if (region == nullptr) return false;
  return process.role == Role::kNode
             ? region->HasMember({process.number})
             : std::ranges::count(region->gateways, process.number, &Gateway::id) != 0;
}

std::string Topology::NameOf(ProcessId process) const {
  if (const Region* region = FindRegion(process.region)) {
    if (process.role == Role::kNode) {
      const Node* node = region->NodeOf({process.number});
      if (node != nullptr) return node->name;
    } else {
      const Gateway* gateway = Find(region->gateways, &Gateway::id, process.number);
      if (gateway != nullptr) return gateway->name;
    }
  }
  return ToString(process);
}

const Placement* Topology::HomeOf(const Namespace& space) const {
  const Placement* const placement = FindPlacement(space.placement);
  return placement != nullptr && placement->IsHome() ? placement : nullptr;
}

Link Topology::LinkBetween(RegionId one, RegionId other) const {
  if (other < one) std::swap(one, other);
  const auto found = std::ranges::find_if(
      links, [&](const Link& link) { return link.one == one && link.other == other; });
  return found == links.end() ? Link{one, other} : *found;
}

bool Topology::HasDiscovery() const {
  const auto has_sentinel = [](const Node& node) { return node.sentinel.port != 0; };
  return redis_sharded || std::ranges::any_of(regions, [&](const Region& region) {
           return std::ranges::any_of(region.nodes, has_sentinel);
         });
}

bool Topology::HasShards() const {
  return std::ranges::any_of(regions, [](const Region& region) { return region.shards != 1; });
}

bool Topology::HasCaches() const {
  return std::ranges::any_of(placements, &Placement::IsCache);
}

bool Topology::HasReadLevels() const {
  return std::ranges::count(namespaces, ReadLevel::kOne, &Namespace::read_level) != 0;
}

bool Topology::HasMerging() const {
  return std::ranges::any_of(namespaces,
                             [](const Namespace& space) { return space.merge != Merge::kUnset; });
}

bool Topology::HasLinkSettings() const {
  return !links.empty() || std::ranges::any_of(regions, [](const Region& region) {
    return region.filled_from != RegionId{};
  });
}

bool Topology::UsesFormat4() const {
  return global_pubsub || std::ranges::any_of(placements, &Placement::IsHome);
}

bool Topology::UsesFormat3() const {
  constexpr std::size_t kFormat2NodesMax = 512;
  std::size_t nodes = 0;
  for (const Region& region : regions) nodes += region.nodes.size();
  return nodes > kFormat2NodesMax || !retired.empty() || UsesFormat4() ||
         std::ranges::any_of(placements, &Placement::UsesFormat3) ||
         std::ranges::any_of(namespaces, &Namespace::UsesFormat3);
}

Epoch TakeOverEpoch(Epoch present, RegionId region) {
  constexpr std::uint64_t kApart = 900;  // of 1023 regions
  return {(TakeOversBefore(present) + 1) * kEpochsOfOne + region.value * kApart};
}

std::uint64_t TakeOversBefore(Epoch epoch) {
  return epoch.value / kEpochsOfOne;
}

}  // namespace meridian::topology
