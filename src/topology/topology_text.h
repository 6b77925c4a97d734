// The topology as people write it: YAML text in, a valid local::Topology or every mistake out.
//
//     regions:
//       us-east:
//         nodes:
//           us-east-1: {id: 1, rack: a, host: 127.0.0.1, htpp: 7101, ring: 7111, client: 7121}
//
//     three.yaml:4: node us-east-1: unknown key "htpp"; did you mean "http"?
//     three.yaml:4: node us-east-1: "http" is missing; add a port from 1 to 65535
//
// config/topologies/three-regions.yaml shows and explains every field. All mistakes are told at
// once, each with its line and what to do. What is returned keeps the invariants that
// topology/topology.h promises. The text is trusted no further than its size: at most
// kTopologyBytesMax is looked at.

#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "topology/topology.h"

namespace meridian::topology {

inline constexpr std::size_t kTopologyBytesMax = 1 << 20;
// The name of a system whose topology gives none, as in format 1. Systems that share a name cannot
// tell each other's disks and processes apart.
inline constexpr const char* kDefaultSystem = "sandbox";

struct TopologyMistake {
  int line = 0;      // from 1
  std::string text;  // what is wrong; what to do
};

// What a file says, and what it is silent about. Without `epoch` or `decided_by`, those are 0.
struct TopologyFile {
  Topology topology;
  std::set<RegionId> with_state;           // the regions that have a `state` in it
  std::set<RegionId> with_away;            // those that have `away`
  std::set<std::uint16_t> in_ranges = {};  // The Redis databases that a `databases` field names.
};

std::variant<TopologyFile, std::vector<TopologyMistake>> ParseTopologyFile(const std::string& text);
std::variant<Topology, std::vector<TopologyMistake>> ParseTopology(const std::string& text);

// One line a mistake: "file:line: text\n".
std::string FormatMistakes(const std::string& file, const std::vector<TopologyMistake>& mistakes);

}  // namespace meridian::topology
