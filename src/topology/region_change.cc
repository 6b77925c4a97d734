#include "topology/region_change.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/name.h"
#include "topology/links.h"

namespace meridian::topology {
namespace {

constexpr std::uint16_t kPortStep = 100;
constexpr std::uint16_t kPortStepsMax = 300;

using Taken = std::set<std::pair<std::string, std::uint16_t>>;

// Clients of Redis need not be served.
std::vector<Address*> AddressesOf(Node& node) {
  std::vector<Address*> all = {&node.http, &node.ring, &node.client};
  if (node.redis.port != 0) all.push_back(&node.redis);
  if (node.sentinel.port != 0) all.push_back(&node.sentinel);
  return all;
}

std::vector<Address*> AddressesOf(Region& region) {
  std::vector<Address*> all;
  for (Node& node : region.nodes) std::ranges::copy(AddressesOf(node), std::back_inserter(all));
  for (Gateway& gateway : region.gateways) {
    for (Address* address : {&gateway.http, &gateway.ring, &gateway.wan}) all.push_back(address);
  }
  return all;
}

Taken TakenBy(Topology topology) {
  Taken taken;
  for (Region& region : topology.regions) {
    for (const Address* address : AddressesOf(region)) taken.emplace(address->host, address->port);
  }
  return taken;
}

// False when no ports are left on a host.
bool GiveFreePorts(const Taken& taken, Region& region) {
  const std::vector<Address*> addresses = AddressesOf(region);
  for (std::uint16_t step = 0; step < kPortStepsMax; ++step) {
    const auto port_of = [&](const Address* address) {
      return static_cast<std::uint32_t>(address->port) + std::uint32_t{step} * kPortStep;
    };
    const bool fits = std::ranges::all_of(addresses, [&](const Address* address) {
      return port_of(address) <= UINT16_MAX &&
             !taken.contains({address->host, static_cast<std::uint16_t>(port_of(address))});
    });
    if (!fits) continue;
    for (Address* address : addresses) address->port = static_cast<std::uint16_t>(port_of(address));
    return true;
  }
  return false;
}

// What the other machine's own address was is not this one's.
void PutOn(const std::string& host, Address& address) {
  const bool is_any = address.listen_host == "0.0.0.0" || address.listen_host == "::";
  address.host = host;
  if (!is_any) address.listen_host.clear();
}

void PutOn(const std::string& host, Node& node) {
  for (Address* address : AddressesOf(node)) PutOn(host, *address);
}

void PutOn(const std::string& host, Gateway& gateway) {
  for (Address* address : {&gateway.http, &gateway.ring, &gateway.wan}) PutOn(host, *address);
}

Failure Invalid(std::string why) {
  return Fail(ErrorCode::kInvalidArgument, std::move(why));
}

// Gateways without hosts of their own stand beside the first nodes.
Result<Done> PutOnHosts(const NewRegion& wanted, Region& region) {
  const std::vector<std::string>& hosts = wanted.hosts;
  const std::size_t nodes = region.nodes.size();
  if (hosts.empty()) return Done{};
  if (hosts.size() != nodes && hosts.size() != nodes + region.gateways.size()) {
    return Invalid(wanted.like + " has " + std::to_string(nodes) +
                   " nodes; give as many hosts, not " + std::to_string(hosts.size()) +
                   ". A host for each gateway may follow");
  }
  for (std::size_t i = 0; i < nodes; ++i) PutOn(hosts[i], region.nodes[i]);
  for (std::size_t i = 0; i < region.gateways.size(); ++i)
    PutOn(hosts[(nodes + i) % hosts.size()], region.gateways[i]);
  Taken taken;
  for (const Address* address : AddressesOf(region)) {
    if (taken.emplace(address->host, address->port).second) continue;
    return Invalid("two processes would share port " + std::to_string(address->port) + " of " +
                   address->host + "; give each node a host of its own, and then each gateway");
  }
  return Done{};
}

}  // namespace

Result<Topology> WithRegion(const Topology& present, const NewRegion& wanted) {
  const Region* like = present.FindRegion(wanted.like);
  if (like == nullptr)
    return Invalid("there is no region \"" + wanted.like + "\" to use as a template");
  if (!IsName(wanted.name)) return Invalid('"' + wanted.name + "\" cannot be the name of a region");
  if (present.FindRegion(wanted.name) != nullptr) {
    return Invalid("there is a region \"" + wanted.name + "\" already; names are not used again");
  }
  const Region* const source = present.FindRegion(wanted.from);
  if (!wanted.from.empty() && (source == nullptr || !Topology::Serves(*source))) {
    return Invalid("there is no serving region \"" + wanted.from + "\" to fill it from");
  }
  Region region = *like;
  region.filled_from = source == nullptr ? RegionId{} : source->id;
  region.name = wanted.name;
  region.state = RegionState::kServing;
  region.away = false;
  region.id = {static_cast<std::uint16_t>(present.regions.back().id.value + 1)};
  for (std::size_t i = 0; i < region.nodes.size(); ++i) {
    region.nodes[i].id = {static_cast<std::uint32_t>(i + 1)};
    region.nodes[i].name = region.name + '-' + std::to_string(i + 1);
  }
  for (std::size_t i = 0; i < region.gateways.size(); ++i) {
    region.gateways[i].id = static_cast<std::uint32_t>(i + 1);
    region.gateways[i].name = region.name + "-gw-" + std::to_string(i + 1);
  }
  if (const Result<Done> put = PutOnHosts(wanted, region); !put) return put.failure();
  if (!GiveFreePorts(TakenBy(present), region)) return Invalid("the hosts have no ports left");
  Topology next = present;
  ++next.epoch.value;
  for (Placement& placement : next.placements) {
    const auto copies = placement.replicas.find(like->id);
    if (!placement.IsServedIn(like->id) || placement.restricted || placement.IsHome()) continue;
    if (like->gateways.empty()) {
      return Invalid(wanted.like + " has no gateway, so no other region can hold placement " +
                     placement.name +
                     ". Add one under its `gateways`, apply that, and run this again");
    }
    placement.replicas[region.id] = copies->second;
  }
  next.regions.push_back(std::move(region));
  if (auto objection = ObjectionToSource(present, next, next.regions.back()))
    return Invalid(std::move(*objection));
  return next;
}

Result<Topology> WithoutRegion(const Topology& present, const std::string& name, bool for_good) {
  Topology next = present;
  ++next.epoch.value;
  const auto region = std::ranges::find(next.regions, name, &Region::name);
  if (region == next.regions.end()) return Invalid("there is no region \"" + name + '"');
  if (region->state == RegionState::kRemoved) return Invalid(name + " is removed already");
  region->state = for_good ? RegionState::kRemoved : RegionState::kLeaving;
  DropLinksOfRemoved(next);
  for (Placement& placement : next.placements) {
    // The move out of a dead home never ends, so the removal gives its keys up.
    const bool is_used = std::ranges::any_of(next.namespaces, [&](const Namespace& space) {
      const bool is_given_up = space.is_leaving && for_good && placement.home == region->id;
      return space.placement == placement.id && !is_given_up;
    });
    std::map<RegionId, std::uint32_t> others = placement.Staying();
    others.erase(region->id);
    if (placement.HasLog() && placement.replicas.contains(region->id) && !others.empty()) {
      if (!for_good) continue;
      const RegionId any = others.begin()->first;
      std::erase_if(
          others, [&](const auto& one) { return !Topology::Serves(*next.FindRegion(one.first)); });
      if (placement.home == region->id)
        placement.home = others.empty() ? any : others.begin()->first;
      if (others.size() <= 1) placement.survives = Survives::kNode;
    }
    if (is_used && placement.home == region->id) {
      return Invalid(name + " is the home of placement " + placement.name +
                     ", which cannot move. First take its namespaces out of the topology, which "
                     "gives up their keys, apply that, and run this command again. New namespaces "
                     "in another placement can have the same `database` numbers, and then get the "
                     "keys if this region still runs");
    }
    if (!for_good) continue;
    placement.replicas.erase(region->id);
    if (placement.leaving == region->id) placement.leaving = {};
    if (placement.home == region->id) placement.home = {};
    if (!placement.IsHome()) placement.survives = {};
    if (!placement.Staying().empty() || (!is_used && placement.replicas.empty())) continue;
    return Invalid("placement " + placement.name + " is held by " + name +
                   " alone; let another region hold it first" +
                   (placement.replicas.empty()
                        ? ", or take its namespaces out of the topology, which gives up their "
                          "keys, apply that, and run this command again"
                        : ""));
  }
  return next;
}

Result<Topology> WithState(const Topology& present, const std::string& name, RegionState state) {
  Topology next = present;
  ++next.epoch.value;
  const auto region = std::ranges::find(next.regions, name, &Region::name);
  if (region == next.regions.end()) return Invalid("there is no region \"" + name + '"');
  if (!Topology::Serves(*region)) return Invalid(name + " does not serve any more");
  region->state = state;
  return next;
}

Result<Topology> WithAway(const Topology& present, const std::string& name, bool away) {
  const Region* const region = present.FindRegion(name);
  Result<Topology> next = WithState(present, name, region ? region->state : RegionState{});
  if (next) std::ranges::find(next->regions, name, &Region::name)->away = away;
  return next;
}

}  // namespace meridian::topology
