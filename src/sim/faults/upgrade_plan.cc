#include "sim/faults/upgrade_plan.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::sim {

namespace {

constexpr int kTriesToFinalize = 12;

}  // namespace

Origin DrawOrigin(Random random) {
  const std::uint64_t drawn = random.Below(6);
  if (drawn == 0) return Origin::kFormat2;
  if (drawn == 2) {
    if (!random.OneIn(2)) return Origin::kFormat5;
    return random.OneIn(2) ? Origin::kFormat3 : Origin::kFormat4;
  }
  return drawn == 1 ? Origin::kNew : Origin::kFinalized;
}

std::vector<ProcessId> UpgradePlan::Processes() const {
  std::vector<ProcessId> all = cluster_.nodes();
  all.insert(all.end(), cluster_.gateways().begin(), cluster_.gateways().end());
  return all;
}

void UpgradePlan::Start() {
  if (origin_ == Origin::kFinalized || origin_ == Origin::kNew) return;
  if (IsRolling()) Finalize(kTriesToFinalize);
  // The model of an old release stays in its format only while it waits for another node. So the
  // only node of a system is replaced before it has run.
  if (HasOldDisks(origin_) && cluster_.nodes().size() == 1) {
    cluster_.Install(cluster_.nodes().front(), false);
    Restart(cluster_.nodes().front());
  }
  to_replace_ = Processes();
  at_once_ = random_.Between(1 + to_replace_.size() / 10, to_replace_.size() / 2 + 1);
  cluster_.queue().After(std::chrono::milliseconds(random_.Below(1000)), [this] { Step(); });
}

// A process that is down gets the release when it is started again.
void UpgradePlan::Restart(ProcessId process) {
  if (!cluster_.IsUp(process)) return;
  cluster_.Crash(process, false);
  cluster_.Start(process);
}

void UpgradePlan::Step() {
  for (std::size_t i = 0; i < at_once_ && !to_replace_.empty(); ++i) {
    const ProcessId process = random_.Pick(to_replace_);
    std::erase(to_replace_, process);
    cluster_.Install(process, false);
    Restart(process);
  }
  if (to_replace_.empty()) return;
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(200, 1500)), [this] { Step(); });
}

void UpgradePlan::Finalize(int tries_left) {
  if (tries_left == 0 || is_finalized_) return;
  cluster_.Ask(random_.Pick(cluster_.nodes()), api::FinalizeUpgrade{},
               [this](const api::ClientAnswer& answer) {
                 is_finalized_ |= answer.status == api::Status::kOk;
               });
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(200, 3000)),
                         [this, tries_left] { Finalize(tries_left - 1); });
}

// A disk of this run begins with its owner. Its view is what the old release would have stored too.
void UpgradePlan::CheckDisks(Violations& violations) const {
  for (const ProcessId node : cluster_.nodes()) {
    const bool is_held = cluster_.IsUp(node) && IsRetiredFormat(cluster_.formats(node).known());
    if (!is_held) continue;
    OrStop(cluster_.at(node).disk().Scan(Column::kMeta, {}, {}, [&](const Entry& entry) {
      if (entry.key == local::kOwnerKey || entry.key == "view") return true;
      violations.Add("finalized: " + ToString(node) + " has written " + Bytes(entry.key) +
                     " to an old disk");
      return false;
    }));
  }
}

void UpgradePlan::Look(Violations& violations) {
  if (HasOldDisks(origin_)) LookAtOldDisks(violations);
  if (IsRolling()) LookAtFinalizing(violations);
}

void UpgradePlan::LookAtFinalizing(Violations& violations) {
  const auto is_final = [this](ProcessId process) {
    return cluster_.IsUp(process) && cluster_.formats(process).is_final();
  };
  const std::vector<ProcessId> all = Processes();
  const auto final = std::ranges::find_if(all, is_final);
  if (final == all.end() || final->role != Role::kNode) return;
  const topology::Topology& topology = cluster_.ring_node(*final).ring().topology();
  for (const ProcessId process : all) {
    const topology::Region* const region = topology.FindRegion(process.region);
    if (region != nullptr && region->away) unasked_.insert(region->id);
    const bool takes_part =
        region != nullptr && !unasked_.contains(region->id) && !topology.IsRemoved(region->id) &&
        (process.role != Role::kNode ||
         std::ranges::count(region->nodes, NodeId{process.number}, &topology::Node::id) != 0);
    if (takes_part && cluster_.RunsPreviousRelease(process))
      violations.Add("finalized: " + ToString(process) + " still runs release 0.5");
  }
}

void UpgradePlan::LookAtOldDisks(Violations& violations) {
  CheckDisks(violations);
  bool is_any_running = false;
  for (const ProcessId process : Processes()) {
    if (!cluster_.IsUp(process)) continue;
    is_any_running |= cluster_.formats(process).is_running();
    if (cluster_.formats(process).is_final() && cluster_.disks_lost().empty())
      violations.Add("finalized: " + ToString(process) +
                     " has the newest format, and nobody asked");
    if (cluster_.formats(process).HasGivenUp()) Restart(process);
  }
  if (!is_any_running || std::exchange(has_opened_disks_, true)) return;
  for (const topology::Region& region : cluster_.topology().regions) {
    const auto old = std::ranges::count_if(region.nodes, [&](const topology::Node& node) {
      return cluster_.RunsPreviousRelease(NodeProcess(region.id, node.id));
    });
    if (2 * old < std::ssize(region.nodes)) continue;
    violations.Add("finalized: " + region.name + " still runs a retired format");
  }
}

std::optional<std::string> UpgradePlan::Complaint() const {
  if (origin_ == Origin::kFinalized) return std::nullopt;
  if (!to_replace_.empty()) return ToString(to_replace_.front()) + " is not upgraded yet";
  for (const ProcessId node : cluster_.nodes()) {
    if (!cluster_.IsUp(node)) return ToString(node) + " is down";
    const topology::Ring& ring = cluster_.ring_node(node).ring();
    const bool is_member = ring.IsKnown() && cluster_.ring(node.region).HasNode({node.number});
    const bool is_due = is_finalized_ && ring.removed() == Epoch{};
    const Format wanted =
        std::max(is_due ? kNewestFormat : kOldestRunningFormat, cluster_.formats(node).known());
    if (is_member && ring.format() < wanted) {
      return ToString(node) + " still has format " + std::to_string(ring.format());
    }
  }
  return std::nullopt;
}

}  // namespace meridian::sim
