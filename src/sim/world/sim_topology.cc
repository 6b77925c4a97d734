#include "sim/world/sim_topology.h"

#include <algorithm>

namespace meridian::sim {
namespace {

constexpr std::uint64_t kNodesInAll = 20;
constexpr std::uint16_t kFirstRedisPort = 20'000;

std::uint32_t Draw(Random& random, std::uint64_t low, std::uint64_t high) {
  return static_cast<std::uint32_t>(random.Between(low, high));
}

topology::Region MakeRegion(std::uint16_t number, const TopologyShape& shape) {
  topology::Region region;
  region.id = {number};
  region.name = "r" + std::to_string(number);
  region.shards = shape.shards;
  for (std::uint32_t i = 1; i <= shape.nodes; ++i) {
    topology::Node node;
    node.id = {i};
    node.name = region.name + '-' + std::to_string(i);
    node.rack = "rack" + std::to_string(i % shape.racks);
    region.nodes.push_back(std::move(node));
  }
  for (std::uint32_t i = 1; i <= shape.gateways; ++i) {
    topology::Gateway gateway;
    gateway.id = i;
    gateway.name = region.name + "-gw-" + std::to_string(i);
    region.gateways.push_back(std::move(gateway));
  }
  return region;
}

}  // namespace

TopologyShape DrawShape(Random& random) {
  TopologyShape shape;
  shape.regions = random.OneIn(4) ? static_cast<std::uint16_t>(random.Between(1, 2)) : 3;
  // Mostly the sandbox's shape; with more nodes than N some requests must be forwarded.
  shape.nodes = 3;
  if (random.OneIn(3)) {
    shape.nodes = Draw(random, 4, 5);
  } else if (random.OneIn(4)) {
    shape.nodes = Draw(random, 1, std::min<std::uint64_t>(15, kNodesInAll / shape.regions));
  }
  shape.n = std::min(shape.nodes, random.OneIn(4) ? Draw(random, 1, 5) : 3);
  shape.racks = Draw(random, 1, std::min<std::uint64_t>(shape.nodes, 4));
  shape.gateways = random.OneIn(4) ? 2 : 1;
  shape.pair_n = std::min(shape.nodes, Draw(random, 1, 3));
  shape.partition_bits = Draw(random, 0, 3);
  return shape;
}

TopologyShape Widened(TopologyShape shape, Random random) {
  shape.regions = std::min<std::uint16_t>(shape.regions, 2);
  shape.nodes = Draw(random, 7, 10);
  shape.n = std::min(shape.n, 3U);
  return shape;
}

TopologyShape Sharded(TopologyShape shape, Random random) {
  shape.nodes = std::min(shape.nodes, 4U);
  shape.racks = std::min(shape.racks, shape.nodes);
  shape.n = std::min(shape.n, shape.nodes);
  shape.pair_n = std::min(shape.pair_n, shape.nodes);
  shape.shards = Draw(random, 2, shape.regions == 3 && shape.nodes > 1 ? 2 : 4);
  shape.partition_bits = std::max(shape.partition_bits, 2U);
  return shape;
}

topology::Topology MakeTopology(const TopologyShape& shape) {
  topology::Topology topology;
  topology.system = "sim";
  topology.partition_bits = shape.partition_bits;
  topology::Placement everywhere{{1}, "everywhere", {}};
  topology::Placement pair{{2}, "pair", {}};
  for (std::uint16_t number = 1; number <= shape.regions; ++number) {
    topology.regions.push_back(MakeRegion(number, shape));
    everywhere.replicas[{number}] = shape.n;
    if (number <= 2) pair.replicas[{number}] = shape.pair_n;
  }
  topology.placements = {everywhere, pair};
  topology.namespaces = {
      {{1}, "default", {1}, topology::Policy::kSiblings, topology::Durability::kSync},
      {{2}, "last", {1}, topology::Policy::kLww, topology::Durability::kSync},
      {{3}, "pair", {2}, topology::Policy::kSiblings, topology::Durability::kSync},
  };
  return topology;
}

void AddHome(topology::Topology& topology, RegionId region, bool is_restricted) {
  const std::uint32_t copies = topology.placements.front().replicas.at(region);
  topology.placements.push_back({.id = kHomePlacement,
                                 .name = "queues",
                                 .replicas = {{region, copies}},
                                 .restricted = is_restricted,
                                 .home = region});
  const topology::Namespace space{
      .placement = kHomePlacement, .policy = topology::Policy::kLww, .linearizable = true};
  topology::Namespace& jobs = topology.namespaces.emplace_back(space);
  jobs.id = {4};
  jobs.name = "jobs";
  jobs.keyspace_events = "Ex";
  topology::Namespace& bulk = topology.namespaces.emplace_back(space);
  bulk.id = {5};
  bulk.name = "bulk";
  bulk.allow_flush = true;
  std::uint16_t port = kFirstRedisPort;
  for (topology::Region& one : topology.regions) {
    for (topology::Node& node : one.nodes) node.redis.port = port++;
  }
}

void AddStandbys(topology::Topology& topology, std::uint16_t regions, topology::Survives survives) {
  topology::Placement& home = topology.placements.back();
  home.survives = survives;
  for (std::uint16_t id = 1; id <= regions; ++id) {
    home.replicas[{id}] = topology.placements.front().replicas.at({id});
  }
}

}  // namespace meridian::sim
