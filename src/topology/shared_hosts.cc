#include "topology/shared_hosts.h"

#include <cctype>
#include <map>
#include <utility>

#include "base/host_port.h"

namespace meridian::topology {
namespace {

struct HostOfRegion {
  friend auto operator<=>(const HostOfRegion&, const HostOfRegion&) = default;

  RegionId region;  // Private addresses may repeat in other regions.
  std::string host;
  std::string listen_host;  // This tells apart the machines behind one public address.
};
using NodesByRack = std::map<std::string, std::string>;  // It names one node of each rack.

bool IsLoopbackHost(const std::string& host) {
  return host == "localhost" || host == "::1" || (host.starts_with("127.") && IsAddress(host));
}

// A forwarded port says nothing about the machine behind it.
std::map<HostOfRegion, NodesByRack> RacksByHost(const Topology& topology) {
  std::map<HostOfRegion, NodesByRack> hosts;
  for (const Region& region : topology.regions) {
    if (region.state == RegionState::kRemoved) continue;
    for (const Node& node : region.nodes) {
      HostOfRegion place{region.id, node.ring.host, node.ring.listen_host};
      for (char& letter : place.host)
        letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
      if (place.listen_host == "0.0.0.0" || place.listen_host == "::" ||
          place.listen_host == node.ring.host) {
        place.listen_host.clear();
      }
      const bool is_forwarded = node.ring.listen_port != 0 && place.listen_host.empty();
      if (node.weight != 0 && !place.host.empty() && !IsLoopbackHost(place.host) && !is_forwarded)
        hosts[std::move(place)].emplace(node.rack, node.name);
    }
  }
  std::erase_if(hosts, [](const auto& host) { return host.second.size() < 2; });
  return hosts;
}

std::string SharedHostText(const HostOfRegion& place, const NodesByRack& racks) {
  std::string nodes;
  for (const auto& [rack, node] : racks)
    nodes.append(nodes.empty() ? "" : ", ").append(node).append(" in rack ").append(rack);
  return "host " + place.host + " has nodes of several racks (" + nodes +
         "), so its loss can take several replicas; give them one rack, or if they are different "
         "machines, give each its own `listen` address";
}

}  // namespace

std::vector<std::string> WarningsOfSharedHosts(const Topology& topology) {
  std::vector<std::string> warnings;
  for (const auto& [place, racks] : RacksByHost(topology))
    warnings.push_back("warning: " + SharedHostText(place, racks));
  return warnings;
}

void JudgeSharedHosts(const Topology& present, const Topology& next, TopologyPlan& plan) {
  std::map<HostOfRegion, NodesByRack> before = RacksByHost(present);
  for (const auto& [place, racks] : RacksByHost(next)) {
    if (racks.size() > before[place].size()) {
      plan.refusals.push_back(SharedHostText(place, racks));
    } else {
      plan.notes.push_back("warning: " + SharedHostText(place, racks));
    }
  }
}

}  // namespace meridian::topology
