#include "sim/faults/rebuild_plan.h"

#include <algorithm>
#include <iterator>

#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

// By then the region has started again, and an operator who forces it has done so.
constexpr Duration kStrikeLasts = std::chrono::seconds(6);

}  // namespace

Duration RebuildPlan::DrawUpTo(Duration most) {
  return DrawBetween(random_, std::chrono::milliseconds(1), most);
}

std::vector<ProcessId> RebuildPlan::NodesOf(RegionId region) const {
  std::vector<ProcessId> nodes;
  std::ranges::copy_if(cluster_.nodes(), std::back_inserter(nodes),
                       [&](ProcessId node) { return node.region == region; });
  return nodes;
}

void RebuildPlan::Start() {
  struck_at_ = cluster_.now();
  Step();
}

void RebuildPlan::Step() {
  if (is_stopped_) return;
  cluster_.queue().After(DrawUpTo(std::chrono::seconds(3)), [this] { Step(); });
  const RegionId region = random_.Pick(cluster_.topology().regions).id;
  if (random_.OneIn(3)) {
    for (const ProcessId node : NodesOf(region)) cluster_.BackUp(node);
    return;
  }
  if (cluster_.now() - struck_at_ < kStrikeLasts) return;
  if (region != struck_ && struck_ != RegionId{} && !HasCaughtUp()) return;
  const bool restores = cluster_.HasBackup(NodesOf(region).front()) && random_.OneIn(2);
  Strike(region, !restores ? Disks::kEmpty : random_.OneIn(2) ? Disks::kCopies : Disks::kSnapshots);
}

// This looks at the replicas, so that it does not rely on the rule that the run tests.
bool RebuildPlan::HasCaughtUp() const {
  return std::ranges::all_of(NodesOf(struck_), [&](ProcessId node) {
    if (!cluster_.at(node).up()) return false;
    const node::RingNode& machine = cluster_.ring_node(node);
    return std::ranges::all_of(goal_, [&](const auto& goal) {
      return !machine.ring().IsMine(goal.first) ||
             machine.replica().log().Seen(goal.first).Covers(goal.second);
    });
  });
}

void RebuildPlan::Strike(RegionId region, Disks disks) {
  const auto is_down = [&](ProcessId node) {
    return node.region != region && !cluster_.IsUp(node);
  };
  if (std::ranges::any_of(cluster_.nodes(), is_down)) return;
  struck_ = region;
  struck_at_ = cluster_.now();
  goal_.clear();
  for (const ProcessId node : cluster_.nodes()) {
    if (node.region == region) continue;
    const local::PartitionLog& log = cluster_.ring_node(node).replica().log();
    for (const crdt::PartitionKey key : log.partitions()) goal_[key].Merge(log.Seen(key));
  }
  static constexpr const char* kNames[] = {" is wiped", " gets copies", " gets snapshots"};
  done_ += "; r" + std::to_string(region.value) + kNames[static_cast<std::size_t>(disks)];
  if (disks == Disks::kSnapshots) unaware_(region);
  std::vector<ProcessId> struck = NodesOf(region);
  for (const ProcessId gateway : cluster_.gateways()) {
    if (gateway.region == region && random_.OneIn(2)) struck.push_back(gateway);
  }
  for (const ProcessId process : struck) {
    if (cluster_.IsUp(process)) cluster_.Crash(process, false);
    if (process.role == Role::kNode) {
      disks == Disks::kEmpty ? cluster_.LoseDisk(process) : cluster_.RestoreDisk(process);
      if (disks != Disks::kSnapshots) cluster_.MarkCopied(process);
    }
    cluster_.queue().After(DrawUpTo(std::chrono::seconds(2)), [this, process] {
      if (!cluster_.IsUp(process)) cluster_.Start(process);
    });
  }
  if (random_.OneIn(2)) CutOff(region);
}

void RebuildPlan::CutOff(RegionId region) {
  const Duration length = DrawUpTo(std::chrono::seconds(10));
  for (const ProcessId own : cluster_.gateways()) {
    for (const ProcessId other : cluster_.gateways()) {
      if (own.region != region || other.region == region) continue;
      cluster_.network().Cut(own, other);
      cluster_.network().Cut(other, own);
      cluster_.queue().After(length, [this, own, other] {
        cluster_.network().Join(own, other);
        cluster_.network().Join(other, own);
      });
    }
  }
  if (random_.OneIn(2)) return;
  cluster_.queue().After(std::chrono::seconds(2) + DrawUpTo(std::chrono::seconds(2)),
                         [this, region] { Force(region); });
}

void RebuildPlan::Force(RegionId region) {
  done_ += " and forced";
  unaware_(region);
  for (const ProcessId node : NodesOf(region)) {
    cluster_.Ask(node, api::AdmitClients{}, [](const api::ClientAnswer&) {});
  }
}

}  // namespace meridian::sim
