// Damaged topology files. One that is accepted must be one that a ring can be built from; one that
// is refused must say where and why.

#include <fstream>
#include <iterator>

#include "fuzz/fuzzing.h"
#include "topology/partition_table.h"
#include "topology/topology_text.h"

namespace meridian::fuzz {
namespace {

// Larger tables take long to build and are no other code.
constexpr unsigned kPartitionBitsMax = 8;

Bytes FileText(const std::string& name) {
  std::ifstream file(MERIDIAN_SOURCE_DIR "/config/topologies/" + name);
  return {std::istreambuf_iterator<char>(file), {}};
}

void BuildTables(const topology::Topology& topology, ByteView bytes) {
  for (const topology::Region& region : topology.regions) {
    const auto table = topology::PartitionTable::Build(topology, region.id);
    for (const topology::Placement& placement : topology.placements) {
      const topology::PreferenceList* list = table.ListOf(placement.id, {0});
      if ((list != nullptr) != placement.replicas.contains(region.id)) {
        Stop("ParseTopology", "gives a region without its lists", bytes);
      }
    }
  }
}

bool Parses(ByteView bytes) {
  const auto parsed = topology::ParseTopology(std::string(bytes));
  if (const auto* mistakes = std::get_if<std::vector<topology::TopologyMistake>>(&parsed)) {
    if (mistakes->empty()) Stop("ParseTopology", "refuses without a reason", bytes);
    for (const topology::TopologyMistake& mistake : *mistakes) {
      if (mistake.line < 1 || mistake.text.empty()) Stop("ParseTopology", "is vague", bytes);
    }
    return false;
  }
  const auto& topology = std::get<topology::Topology>(parsed);
  if (topology.partition_bits <= kPartitionBitsMax) BuildTables(topology, bytes);
  return true;
}

}  // namespace

std::vector<Target> Targets() {
  const std::vector<Bytes> files = {FileText("one-region.yaml"), FileText("three-regions.yaml")};
  return {{"ParseTopology", files, Parses, 50}};
}

}  // namespace meridian::fuzz
