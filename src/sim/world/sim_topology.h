// Topologies as the simulator builds them, and names for their parts.
//
//     one to three regions, each with 1 to 15 nodes in some racks and a gateway or two
//     namespace   policy     placement
//     default     siblings   everywhere, N = 3 mostly
//     last        lww        everywhere, likewise
//     pair        siblings   regions 1 and 2 only, N = 1 to 3
//     jobs, bulk  lww        a home in one region, only after AddHome
//
// All are durable by sync.

#pragma once

#include "base/random.h"
#include "topology/topology.h"

namespace meridian::sim {

struct TopologyShape {
  std::uint32_t nodes = 3;     // a region
  std::uint32_t racks = 1;     // a region
  std::uint32_t gateways = 1;  // a region
  std::uint32_t pair_n = 3;    // N of the placement of two regions
  unsigned partition_bits = 2;
  std::uint16_t regions = 3;
  std::uint32_t n = 3;       // N of the placement everywhere
  std::uint32_t shards = 1;  // of each node
};

// At most 15 nodes a region and 20 in all: what a run costs grows with their square.
TopologyShape DrawShape(Random& random);
// Gives each region so many nodes that no preference list has them all.
TopologyShape Widened(TopologyShape shape, Random random);
// Gives each node two to four shards, and keeps the system small enough for that.
TopologyShape Sharded(TopologyShape shape, Random random);
topology::Topology MakeTopology(const TopologyShape& shape);

inline constexpr PlacementId kHomePlacement{3};

// The home has as many replicas as the first placement has there, and `bulk` may be flushed. All
// nodes get a Redis port, because only such nodes are told of publications.
void AddHome(topology::Topology& topology, RegionId region, bool is_restricted = false);
// Gives the home a log, and replicas in the first so many regions, which must include its own.
void AddStandbys(topology::Topology& topology, std::uint16_t regions, topology::Survives survives);

}  // namespace meridian::sim
