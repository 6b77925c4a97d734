#include "sim/moves/move_topology.h"

#include <string>
#include <utility>
#include <vector>

namespace meridian::sim {
namespace {

constexpr PlacementId kEverywhere{1};
constexpr PlacementId kSecondHome{4};

topology::Namespace PartOfDatabase(std::uint16_t id, std::string name, PlacementId placement,
                                   topology::Merge merge, std::vector<std::string> prefixes = {}) {
  const bool is_home = placement != kEverywhere;
  return {.id = {id},
          .name = std::move(name),
          .placement = placement,
          .policy = topology::Policy::kLww,
          .database = 0,
          .linearizable = is_home,
          .allow_flush = true,
          .merge = is_home ? topology::Merge::kUnset : merge,
          .prefixes = std::move(prefixes)};
}

std::vector<topology::Namespace> NamespacesOfDivision(const KeyDivision& division) {
  const topology::Merge merge = division.merge;
  std::vector<topology::Namespace> spaces{
      {{1}, "default", kEverywhere},
      division.merges_rest ? PartOfDatabase(11, "flat", kEverywhere, merge)
                           : PartOfDatabase(10, "app", kHomePlacement, merge),
      PartOfDatabase(12, "steady", kEverywhere, merge, {kSteadyPrefix}),
      PartOfDatabase(13, "local", kEverywhere, merge),
      PartOfDatabase(14, "other", kSecondHome, merge)};
  for (std::size_t i = 0; i < kMovablePrefixes.size(); ++i) {
    const KeyDivision::Place place = division.prefixes.at(i);
    if (place != KeyDivision::Place::kWithRest)
      spaces[place == KeyDivision::Place::kMerged ? 3 : 4].prefixes.emplace_back(
          kMovablePrefixes.at(i));
  }
  std::erase_if(spaces, [](const topology::Namespace& space) {
    return space.id.value > 12 && space.prefixes.empty();
  });
  return spaces;
}

}  // namespace

topology::Topology MakeDividedTopology(const TopologyShape& shape, RegionId home,
                                       topology::Survives survives, const KeyDivision& division) {
  topology::Topology topology = MakeTopology(shape);
  AddHome(topology, home);
  if (survives != topology::Survives::kUnset) AddStandbys(topology, shape.regions, survives);
  const RegionId last{shape.regions};
  topology.placements.push_back(
      {.id = kSecondHome, .name = "second", .replicas = {{last, shape.n}}, .home = last});
  topology.namespaces = NamespacesOfDivision(division);
  return topology;
}

topology::Topology WithDivision(const topology::Topology& present, const KeyDivision& division) {
  topology::Topology next = present;
  ++next.epoch.value;
  next.namespaces = NamespacesOfDivision(division);
  return next;
}

}  // namespace meridian::sim
