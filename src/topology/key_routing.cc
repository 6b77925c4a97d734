#include "topology/key_routing.h"

#include <algorithm>
#include <set>
#include <utility>

#include "topology/databases.h"

namespace meridian::topology {
namespace {

using PrefixOwners = std::map<Bytes, NamespaceId>;

std::map<std::uint16_t, PrefixOwners> OwnersByDatabase(const std::vector<KeyRoute>& routes) {
  std::map<std::uint16_t, PrefixOwners> owners;
  for (const KeyRoute& route : routes) owners[route.database][route.prefix] = route.space;
  return owners;
}

// `former` is empty unless the database takes part in the move.
DatabaseRouting RoutingOfDatabase(const Topology& topology, std::uint16_t number,
                                  const PrefixOwners& stated, const PrefixOwners& former) {
  const KeyMove::Stage stage =
      former.empty() || !topology.key_move ? KeyMove::Stage::kErasing : topology.key_move->stage;
  const bool is_pending = stage != KeyMove::Stage::kErasing;
  const PrefixOwners& serving = is_pending ? former : stated;
  DatabaseRouting routing{.number = number,
                          .serving = PrefixMap(serving),
                          .is_held = stage == KeyMove::Stage::kHolding,
                          .has_copies = !former.empty()};
  if (is_pending) routing.coming.emplace(stated);
  std::set<NamespaceId> servers;
  for (const auto& [prefix, space] : serving) servers.insert(space);
  routing.servers.assign(servers.begin(), servers.end());
  for (const PrefixOwners* const owners : {&stated, &former}) {
    for (const auto& [prefix, space] : *owners)
      routing.names.try_emplace(space, topology.FindNamespace(space)->name);
  }
  return routing;
}

}  // namespace

KeyRouting::KeyRouting(const Topology& topology) {
  if (!topology.HasKeyRoutes()) return;
  auto former =
      OwnersByDatabase(topology.key_move ? topology.key_move->former : std::vector<KeyRoute>());
  for (const auto& [number, stated] : OwnersByDatabase(StatedRoutesOf(topology))) {
    if (stated.size() == 1 && former[number].empty()) continue;
    auto routing = std::make_shared<const DatabaseRouting>(
        RoutingOfDatabase(topology, number, stated, former[number]));
    for (const auto& [space, name] : routing->names) by_space_[space] = routing.get();
    databases_[number] = std::move(routing);
  }
}

}  // namespace meridian::topology
