#include "wiring/system_map.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "topology/databases.h"
#include "topology/key_moves.h"

namespace meridian::apps {
namespace {

using nlohmann::json;

void AddProcess(io::SystemMap& map, const topology::Address& http, json facts) {
  const std::string name = facts["name"];
  const bool is_there =
      std::ranges::find(map.processes, name, &io::Neighbour::name) != map.processes.end();
  if (is_there) return;
  facts["http"] = ToString(http);
  map.processes.push_back({name, {http.host, http.port}, facts.dump()});
}

void AddProcesses(io::SystemMap& map, const topology::Topology& topology, bool leaves) {
  for (const topology::Region& region : topology.regions) {
    for (const topology::Node& node : region.nodes) {
      AddProcess(map, node.http,
                 {{"name", node.name},
                  {"role", "node"},
                  {"region", region.name},
                  {"rack", node.rack},
                  {"leaves", leaves}});
    }
    for (const topology::Gateway& gateway : region.gateways) {
      AddProcess(map, gateway.http,
                 {{"name", gateway.name},
                  {"role", "gateway"},
                  {"region", region.name},
                  {"leaves", leaves}});
    }
  }
}

const char* StateOf(const topology::Region& region) {
  switch (region.state) {
    case topology::RegionState::kServing: return "serving";
    case topology::RegionState::kDrained: return "drained";
    case topology::RegionState::kLeaving: return "leaving";
    case topology::RegionState::kRemoved: return "removed";
  }
  return "";
}

json RegionsOf(const topology::Topology& topology) {
  json regions = json::array();
  for (const topology::Region& region : topology.regions) {
    regions.push_back({{"name", region.name}, {"state", StateOf(region)}});
  }
  return regions;
}

// Returns the prefixes that each namespace of a divided database serves, among them the empty one.
std::map<NamespaceId, std::set<std::string>> ServedPrefixesOf(const topology::Ring& ring) {
  const topology::Topology& topology = ring.topology();
  std::vector<topology::KeyRoute> routes = StatedRoutesOf(topology);
  if (topology.key_move)
    routes.insert(routes.end(), topology.key_move->former.begin(), topology.key_move->former.end());
  std::map<NamespaceId, std::set<std::string>> served;
  for (const topology::KeyRoute& route : routes) {
    if (const DatabaseRouting* const routing = ring.routing().Of(route.space))
      served[routing->ServerOf(route.prefix)].insert(route.prefix);
  }
  return served;
}

json KeyMoveOf(const topology::Topology& topology, const topology::KeyMove& move) {
  json pending = json::array();
  for (const topology::MovedKeys& keys : PendingKeysOf(topology))
    pending.push_back(MovedKeysText(topology, keys));
  const topology::Region* const decides = topology.DecidingRegion();
  return {{"stage", NameOf(move.stage)},
          {"pending", pending},
          {"region", decides == nullptr ? "" : decides->name}};
}

// With how many copies in each region.
json NamespacesOf(const topology::Ring& ring) {
  const topology::Topology& topology = ring.topology();
  const auto prefixes = ServedPrefixesOf(ring);
  json namespaces = json::array();
  const std::map<NamespaceId, std::uint16_t> databases = topology::DatabaseNumbersOf(topology);
  for (const topology::Namespace& space : topology.namespaces) {
    json copies = json::object();
    for (const auto& [id, count] : topology.FindPlacement(space.placement)->replicas) {
      copies[topology.FindRegion(id)->name] = count;
    }
    namespaces.push_back({{"name", space.name},
                          {"copies", copies},
                          {"is_in_home", topology.FindPlacement(space.placement)->IsHome()}});
    if (const auto number = databases.find(space.id); number != databases.end())
      namespaces.back()["database"] = number->second;
    if (const auto served = prefixes.find(space.id); served != prefixes.end())
      namespaces.back()["prefixes"] = served->second;
  }
  return namespaces;
}

void AddResidency(io::SystemMap& map, const topology::Topology& topology, RegionId here) {
  map.may_enter.emplace();
  for (const topology::Namespace& space : topology.namespaces) {
    map.may_enter->emplace(space.name, topology.MayEnter(space.placement, here));
  }
  std::set<std::string> holders;
  for (const topology::Placement& placement : topology.placements) {
    if (topology.MayEnter(placement.id, here)) continue;
    for (const auto& [id, copies] : placement.replicas)
      holders.insert(topology.FindRegion(id)->name);
  }
  if (holders.empty()) return;
  for (io::Neighbour& process : map.processes) {
    process.holds_restricted = holders.contains(json::parse(process.facts).value("region", ""));
  }
}

}  // namespace

io::SystemMap MapOf(const topology::Ring& ring) {
  const topology::Topology& topology = ring.topology();
  json facts{{"system", topology.system},
             {"epoch", topology.epoch.value},
             {"asked", topology.NameOf(ring.self())},
             {"regions", RegionsOf(topology)},
             {"namespaces", NamespacesOf(ring)}};
  if (topology.key_move) facts["key_move"] = KeyMoveOf(topology, *topology.key_move);
  io::SystemMap map{
      topology.system, facts.dump(-1, ' ', false, json::error_handler_t::replace), {}};
  AddProcesses(map, topology, false);
  if (ring.former_topology() != nullptr) AddProcesses(map, *ring.former_topology(), true);
  AddResidency(map, topology, ring.self().region);
  return map;
}

}  // namespace meridian::apps
