#include "topology/databases.h"

#include <algorithm>
#include <cstddef>
#include <set>

namespace meridian::topology {
namespace {

using DatabaseNumbers = std::map<NamespaceId, std::uint16_t>;

// It does not make a database, and so always states the number of one.
bool JoinsDatabase(const Namespace& space) {
  return !space.prefixes.empty() || space.is_leaving;
}

// A topology that states no number has the bytes of format 2.
void LeaveNumbersToOrder(Topology& topology) {
  if (std::ranges::any_of(topology.namespaces, JoinsDatabase)) return;
  Topology plain = topology;
  for (Namespace& space : plain.namespaces) space.database.reset();
  if (DatabaseNumbersOf(plain) == DatabaseNumbersOf(topology)) {
    topology.namespaces = plain.namespaces;
  }
}

}  // namespace

bool ServesRedis(const Namespace& space) {
  return space.policy == Policy::kLww && !space.grow_only;
}

std::vector<const Namespace*> DatabasesOf(const Topology& topology) {
  std::vector<const Namespace*> databases;
  const auto put = [&](std::size_t number, const Namespace& space) {
    databases.resize(std::max(databases.size(), number + 1));
    databases[number] = &space;
  };
  for (const Namespace& space : topology.namespaces) {
    if (space.database && !JoinsDatabase(space)) put(*space.database, space);
  }
  std::size_t unused = 0;
  for (const Namespace& space : topology.namespaces) {
    if (space.database || !ServesRedis(space)) continue;
    while (unused < databases.size() && databases[unused] != nullptr) ++unused;
    put(unused, space);
  }
  return databases;
}

DatabaseNumbers DatabaseNumbersOf(const Topology& topology) {
  DatabaseNumbers numbers;
  const std::vector<const Namespace*> databases = DatabasesOf(topology);
  for (std::size_t i = 0; i < databases.size(); ++i) {
    if (databases[i] != nullptr) numbers[databases[i]->id] = static_cast<std::uint16_t>(i);
  }
  for (const Namespace& space : topology.namespaces) {
    if (space.database && JoinsDatabase(space)) numbers[space.id] = *space.database;
  }
  return numbers;
}

std::vector<KeyRoute> StatedRoutesOf(const Topology& topology) {
  std::vector<KeyRoute> routes;
  for (const auto& [id, number] : DatabaseNumbersOf(topology)) {
    const Namespace& space = *topology.FindNamespace(id);
    if (space.is_leaving) continue;
    if (space.prefixes.empty()) routes.push_back({number, {}, id});
    for (const std::string& prefix : space.prefixes) routes.push_back({number, prefix, id});
  }
  std::ranges::sort(routes);
  return routes;
}

std::string AdviceForAHome(const Topology& topology, RegionId region) {
  const std::vector<const Namespace*> databases = DatabasesOf(topology);
  for (std::size_t number = 0; number < databases.size(); ++number) {
    const Namespace* const space = databases[number];
    if (space == nullptr || topology.HomeOf(*space) == nullptr) continue;
    if (topology.MayEnter(space->placement, region))
      return "database " + std::to_string(number) + " has one";
  }
  const Region* const own = topology.FindRegion(region);
  if (own == nullptr) return "add one to the topology";
  const auto nodes =
      std::ranges::count_if(own->nodes, [](const Node& node) { return node.weight > 0; });
  const auto free_id = [](const auto&... lists) {
    unsigned id = 1;
    const auto has_it = [&](const auto& item) {
      return item.id.value == id || item.file_id.value == id;
    };
    while ((std::ranges::any_of(lists, has_it) || ...)) ++id;
    return std::to_string(id);
  };
  std::size_t number = databases.size();
  for (const Namespace& space : topology.retired)
    number = std::max<std::size_t>(number, space.database.value_or(0) + 1U);
  return "to add one to the topology, put `queues: {id: " + free_id(topology.placements) +
         ", replicas: {" + own->name + ": " + std::to_string(std::min<std::ptrdiff_t>(nodes, 3)) +
         "}, home: " + own->name +
         "}` under placements and `jobs: {id: " + free_id(topology.namespaces, topology.retired) +
         ", placement: queues, database: " + std::to_string(number) +
         "}` under namespaces, raise its epoch, apply it, and use that database";
}

void KeepDatabases(const Topology& present, Topology& next) {
  std::set<std::uint16_t> taken;
  for (const Namespace& space : next.namespaces) {
    if (space.database && !JoinsDatabase(space)) taken.insert(*space.database);
  }
  const auto keep = [&](const DatabaseNumbers& numbers) {
    for (Namespace& space : next.namespaces) {
      const auto had = numbers.find(space.id);
      if (space.database || had == numbers.end()) continue;
      if (taken.insert(had->second).second) space.database = had->second;
    }
    for (const auto& [id, number] : numbers) taken.insert(number);
  };
  DatabaseNumbers retired;
  for (const Namespace& space : present.retired) {
    if (space.database) retired[space.id] = *space.database;
  }
  keep(DatabaseNumbersOf(present));
  keep(retired);
  for (Namespace& space : next.namespaces) {
    if (space.database || !ServesRedis(space)) continue;
    space.database = static_cast<std::uint16_t>(taken.empty() ? 0 : *taken.rbegin() + 1);
    taken.insert(*space.database);
  }
  LeaveNumbersToOrder(next);
}

}  // namespace meridian::topology
