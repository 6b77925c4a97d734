#include "local/collection/dead_nodes.h"

#include <algorithm>
#include <string>

namespace meridian::local {
namespace {

constexpr Duration kDeadNodesInterval = std::chrono::seconds(1);

}  // namespace

bool CanSpare(const topology::Ring& ring, const Liveness& liveness, NodeId node) {
  return std::ranges::all_of(ring.Partitions(), [&](crdt::PartitionKey key) {
    const topology::PreferenceList& list = *ring.ListOf(key);
    if (!list.IsPrimary(node)) return true;
    const auto others = std::ranges::count_if(list.Primaries(), [&](NodeId other) {
      return other != node && liveness.IsUp(other) && !ring.IsLeftOut(other);
    });
    return static_cast<std::size_t>(others) >= list.primaries / 2 + 1;
  });
}

bool DeadNodes::IsDue(Moment now, NodeId node) {
  const bool is_member = ring_.HasNode(node);
  if (liveness_.IsUp(node)) {
    down_since_.erase(node);
    return false;
  }
  const Instant since = down_since_.try_emplace(node, now.monotonic).first->second;
  if (now.monotonic - since < options_.down_for) return false;
  if (is_member && options_.waits_for_budget && !budget_.IsUsed()) return false;
  return CanSpare(ring_, liveness_, node);
}

void DeadNodes::Tick(Moment now) {
  if (now.monotonic < next_ || !ring_.IsKnown() || ring_.removed() != Epoch{}) return;
  next_ = now.monotonic + kDeadNodesInterval;
  for (const NodeId node : ring_.Nodes()) {
    if (node.value == ring_.self().number) continue;
    const bool is_due = IsDue(now, node);
    const bool is_left_out = ring_.IsLeftOut(node);
    const bool changes = is_left_out ? !down_since_.contains(node) : is_due;
    if (!changes || !views_.ProposeLeftOut(now, node, !is_left_out)) continue;
    const ProcessId process = ring_.Process(node);
    std::string name = ring_.TopologyWith(process)->NameOf(process);
    if (ring_.ShardOf(node) != 0) name += '/' + std::to_string(ring_.ShardOf(node));
    log_.Write(is_left_out ? Severity::kInfo : Severity::kWarning,
               is_left_out ? "proposing that garbage collection waits for " + name + " again"
                           : "proposing that garbage collection continues without " + name);
  }
}

void DeadNodes::Describe(Moment /*now*/, api::Report& report) const {
  std::string names;
  std::uint64_t count = 0;
  std::vector<NodeId> left_out = ring_.region().Members();
  std::erase_if(left_out, [this](NodeId member) { return !ring_.IsLeftOut(member); });
  for (const std::string& name : ring_.NamesOf(left_out))
    names += (count++ == 0 ? "" : ", ") + name;
  report.Show({"stable_cut", "left_out"}, names);
  report.Gauge("stable_cut_nodes_left_out",
               "Dead nodes of this region that garbage collection does not wait for.", count);
}

}  // namespace meridian::local
