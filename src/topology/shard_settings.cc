#include "topology/shard_settings.h"

#include <string>

namespace meridian::topology {
namespace {

std::string ShardsText(std::uint32_t shards) {
  return std::to_string(shards) + (shards == 1 ? " shard" : " shards");
}

}  // namespace

void ReadShards(YamlMap& map, Region& region) {
  const auto shards = static_cast<std::uint32_t>(map.Number("shards", {1, kShardsMax}, 1));
  if (shards <= 1) return;
  const std::size_t members = region.nodes.size() * shards;
  if (!region.AllowsShards()) {
    map.Complain(map.LineOf("shards"), "\"shards\" needs ids of nodes up to " +
                                           std::to_string(kShardedNodeIdMax) + ", and " +
                                           region.nodes.back().name + " has a higher one");
  } else if (members > kRegionMembersMax) {
    map.Complain(map.LineOf("shards"), "its nodes would have " + std::to_string(members) +
                                           " shards together; at most " +
                                           std::to_string(kRegionMembersMax) + " are supported");
  } else {
    region.shards = shards;
  }
}

void CompareShards(const Region& was, const Region& is, TopologyPlan& plan) {
  if (was.shards == is.shards) return;
  plan.changes.push_back("each node of " + is.name + " has " + ShardsText(is.shards) + ", had " +
                         std::to_string(was.shards));
  if (!was.AllowsShards() || !is.AllowsShards()) {
    plan.refusals.push_back("a node of " + is.name + " with an id above " +
                            std::to_string(kShardedNodeIdMax) +
                            " cannot come or go while \"shards\" changes; make two changes of it");
    return;
  }
  plan.notes.push_back("each node of " + is.name +
                       " copies the partitions that change their shard, and needs the disk space "
                       "for both copies until the change is complete");
}

}  // namespace meridian::topology
