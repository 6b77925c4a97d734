#include "wan/cut_relay.h"

#include <algorithm>
#include <map>

namespace meridian::wan {

void CutRelay::OnQuestion(ProcessId node, const local::CutQuestion& question, const Ask& ask) {
  std::map<RegionId, RegionCutQuestion> questions;
  for (const crdt::PartitionSeen& one : question.partitions) {
    const topology::Placement* const placement = ring_.topology().FindPlacement(one.key.placement);
    if (placement == nullptr) continue;
    for (const auto& [region, n] : placement->replicas) {
      if (region != ring_.self().region) questions[region].partitions.push_back(one);
    }
  }
  for (auto& [region, passed_on] : questions) {
    passed_on.node = {node.number};
    ask(region, passed_on);
  }
}

void CutRelay::OnRegionQuestion(ProcessId gateway, const RegionCutQuestion& question) {
  RegionCutAnswer answer{question.node, {}, replicas_.EarliestClock()};
  for (const crdt::PartitionSeen& one : question.partitions) {
    if (!replicas_.IsHeldByAll(one.key, one.seen)) continue;
    answer.held.push_back({one.key, {one.seen.Digest()}});
  }
  if (!answer.held.empty()) turn_.Send(gateway, Pack(answer));
}

void CutRelay::OnRegionAnswer(RegionId region, const RegionCutAnswer& answer) {
  const std::vector<NodeId> nodes = ring_.Nodes();
  if (std::ranges::find(nodes, answer.node) == nodes.end()) return;
  turn_.Send(ring_.Process(answer.node),
             local::Pack(local::CutAnswer{region, false, answer.held, answer.clock_ms}));
}

void CutRelay::OnRegionTrimmed(const RegionTrimmed& trimmed) {
  for (const NodeId node : ring_.Nodes()) {
    local::Trimmed told;
    for (const crdt::PartitionSeen& one : trimmed.partitions) {
      if (ring_.IsWritten(one.key, node)) told.partitions.push_back(one);
    }
    if (!told.partitions.empty()) turn_.Send(ring_.Process(node), local::Pack(told));
  }
}

}  // namespace meridian::wan
