#include "redis/databases.h"

#include <algorithm>
#include <memory>
#include <optional>

#include "topology/databases.h"
#include "topology/merged_databases.h"
#include "topology/ring.h"

namespace meridian::redis {
namespace {

// While the number of replicas changes, a partition may still have the former one.
unsigned WriteQuorumOf(const topology::Ring& ring, const topology::Namespace& space) {
  std::optional<std::uint32_t> fewest;
  for (const topology::Topology* const topology : {&ring.topology(), ring.former_topology()}) {
    const auto* const placement = topology ? topology->FindPlacement(space.placement) : nullptr;
    if (placement == nullptr) continue;
    const RegionId region = placement->IsHome() ? placement->home : ring.self().region;
    if (!placement->replicas.contains(region)) continue;
    const std::uint32_t replicas = placement->replicas.at(region);
    fewest = std::min(fewest.value_or(replicas), replicas);
  }
  return fewest.value_or(1) / 2 + 1;
}

Database DatabaseOfSpace(const topology::Ring& ring, const topology::Namespace& space) {
  const topology::Topology& topology = ring.topology();
  const bool is_home = topology.HomeOf(space) != nullptr;
  return {.space = space.name,
          .placement = space.placement.value,
          .is_linearizable = space.linearizable,
          .allows_flush = space.allow_flush,
          .is_global = space.write_level == topology::WriteLevel::kGlobalQuorum,
          .partition_bits = topology.partition_bits,
          .write_quorum = WriteQuorumOf(ring, space),
          .is_home = is_home,
          .publishes_everywhere = is_home || topology.global_pubsub,
          .keyspace_events = space.keyspace_events,
          .evict_above = topology.FindPlacement(space.placement)->evict_above,
          .is_sharded = topology.redis_sharded,
          .syncs = topology.Syncs(space.id),
          .reads_nearest = space.read_level == topology::ReadLevel::kOne,
          .merge = MergeRulesOf(topology, space, ring.format()),
          .scopes_channels = ring.Supports(Capability::kSystemWidePubSub),
          .committed_moves = topology.committed_moves};
}

Database DividedDatabase(const topology::Ring& ring,
                         const std::shared_ptr<const DatabaseRouting>& routing) {
  Division division{routing, {}};
  for (const NamespaceId id : routing->servers)
    division.parts.push_back(DatabaseOfSpace(ring, *ring.topology().FindNamespace(id)));
  const std::string main_space = division.parts[division.PlaceOf({})].space;
  for (Database& part : division.parts) part.main_space = main_space;
  Database whole = division.parts[division.PlaceOf({})];
  whole.division = std::make_shared<const Division>(std::move(division));
  return whole;
}

}  // namespace

std::vector<Database> DatabasesIn(const topology::Ring& ring) {
  std::vector<Database> databases;
  for (const topology::Namespace* space : DatabasesOf(ring.topology())) {
    const bool is_served = space != nullptr && ServesRedis(*space);
    databases.push_back(is_served ? DatabaseOfSpace(ring, *space) : Database{});
  }
  for (const auto& [number, routing] : ring.routing().databases())
    databases.at(number) = DividedDatabase(ring, routing);
  return databases;
}

}  // namespace meridian::redis
