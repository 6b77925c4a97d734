// What the process of a node does for its shards: it starts them, and hands them its requests.

#include "sim/world/sim_cluster.h"

namespace meridian::sim {

std::vector<ProcessId> SimCluster::ShardsOf(ProcessId process) const {
  if (process.role != Role::kNode) return {process};
  std::vector<ProcessId> shards;
  for (unsigned shard = 0; processes_.contains(ShardProcess(process, shard)); ++shard)
    shards.push_back(ShardProcess(process, shard));
  return shards;
}

void SimCluster::AddNeededShards(ProcessId first) {
  const topology::Ring& ring = ring_node(first).ring();
  if (ring.shard() != 0) return;
  for (unsigned shard = 1; shard < ring.running_shards(); ++shard) {
    const ProcessId member = ShardProcess(first, shard);
    const topology::Topology* const file = ring.TopologyWith(member);
    if (file == nullptr || processes_.contains(member)) continue;
    nodes_.push_back(member);
    Add(member, *file);
    StartShard(member);
  }
}

unsigned SimCluster::ShardFor(ProcessId node, const api::KeyCommand& command) const {
  const api::OnKey& on = api::OnKeyOf(command);
  const node::ShardMap map(ring_node(ShardProcess(node, 0)).ring());
  return map.ShardOf(on.space, on.key);
}

void SimCluster::Route(ProcessId node, std::shared_ptr<api::Exchange> exchange,
                       node::ShardRouter::Answered answered) {
  const ProcessId first = ShardProcess(node, 0);
  if (!IsUp(first)) return;
  AddNeededShards(first);
  const auto serve = [this, first](unsigned shard, std::shared_ptr<api::Exchange> own,
                                   node::ShardRouter::Answered told) {
    at(ShardProcess(first, shard)).Serve({{}, {}, std::move(own)}, std::move(told));
  };
  const node::ShardMap map(ring_node(first).ring(), static_cast<unsigned>(ShardsOf(first).size()));
  routers_.try_emplace(first, serve)
      .first->second.Submit(map, std::move(exchange), std::move(answered));
}

}  // namespace meridian::sim
