#include "cli/database_namespaces.h"

#include <algorithm>

#include "cli/text.h"
#include "topology/databases.h"
#include "topology/key_routing.h"

namespace meridian::cli {

std::map<std::uint32_t, Namespaces> NamespacesByDatabase(const topology::Topology& topology) {
  std::map<std::uint32_t, Namespaces> databases;
  const Namespaces all = topology::DatabasesOf(topology);
  for (std::uint32_t number = 0; number < all.size(); ++number) {
    if (all[number] != nullptr && topology::ServesRedis(*all[number]))
      databases[number] = {all[number]};
  }
  const topology::KeyRouting routing(topology);
  for (const auto& [number, divided] : routing.databases()) {
    databases[number].clear();
    for (const NamespaceId id : divided->servers)
      databases[number].push_back(topology.FindNamespace(id));
  }
  return databases;
}

const topology::Namespace& NamespaceOfKey(const topology::Topology& topology, NamespaceId space,
                                          ByteView key) {
  const topology::KeyRouting routing(topology);
  const DatabaseRouting* const divided = routing.Of(space);
  return *topology.FindNamespace(divided == nullptr ? space : divided->ServerOf(key));
}

std::string FollowPrefix(const topology::Topology& topology, const std::string& space,
                         ByteView key) {
  const topology::Namespace* const named = topology.FindNamespace(space);
  const std::string& server =
      named == nullptr ? space : NamespaceOfKey(topology, named->id, key).name;
  if (server != space) Complain("this key belongs to namespace " + server);
  return server;
}

const topology::Namespace* UnservedIn(const topology::Topology& topology, const Namespaces& spaces,
                                      RegionId region) {
  const auto found = std::ranges::find_if_not(spaces, [&](const topology::Namespace* space) {
    const topology::Placement& placement = *topology.FindPlacement(space->placement);
    return placement.IsHome() ? topology.MayEnter(placement.id, region)
                              : placement.IsServedIn(region);
  });
  return found == spaces.end() ? nullptr : *found;
}

}  // namespace meridian::cli
