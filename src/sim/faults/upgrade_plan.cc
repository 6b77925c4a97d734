#include "sim/faults/upgrade_plan.h"

#include <algorithm>

namespace meridian::sim {

Origin DrawOrigin(Random random) {
  const std::uint64_t drawn = random.Below(6);
  if (drawn == 0) return Origin::kPreviousRelease;
  return drawn == 1 ? Origin::kNew : Origin::kFinalized;
}

std::vector<ProcessId> UpgradePlan::Processes() const {
  std::vector<ProcessId> all = cluster_.nodes();
  all.insert(all.end(), cluster_.gateways().begin(), cluster_.gateways().end());
  return all;
}

void UpgradePlan::Start() {
  if (origin_ != Origin::kPreviousRelease) return;
  to_replace_ = Processes();
  at_once_ = 1 + to_replace_.size() / 12;
  rollbacks_ = 2;
  finalizes_ = !random_.OneIn(4);
  cluster_.queue().After(std::chrono::seconds(1), [this] { Step(); });
}

// A process that is down gets the release when it is started again.
void UpgradePlan::Replace(ProcessId process, bool is_previous) {
  cluster_.Install(process, is_previous);
  if (!cluster_.IsUp(process)) return;
  cluster_.Crash(process, false);
  cluster_.Start(process);
}

void UpgradePlan::Step() {
  for (std::size_t i = 0; i < at_once_ && !to_replace_.empty(); ++i) {
    const ProcessId process = random_.Pick(to_replace_);
    std::erase(to_replace_, process);
    Replace(process, false);
    if (rollbacks_ == 0) continue;
    --rollbacks_;
    cluster_.queue().After(std::chrono::milliseconds(300), [this, process] {
      Replace(process, true);
      to_replace_.push_back(process);
    });
  }
  // Crashes can undo a decision that no disk holds yet, and the operator then asks again.
  const bool is_open = !is_final_ || (!was_confirmed_ && !IsAnyProcessFinal());
  if (finalizes_ && rollbacks_ == 0 && is_open) {
    cluster_.queue().After(std::chrono::milliseconds(350), [this] {
      cluster_.Ask(random_.Pick(cluster_.nodes()), api::FinalizeUpgrade{},
                   [this](const api::ClientAnswer& answer) {
                     was_confirmed_ |= answer.status == api::Status::kOk;
                   });
    });
  }
  cluster_.queue().After(std::chrono::milliseconds(random_.Between(400, 1200)), [this] { Step(); });
}

// Then nothing is left of the system, and it is rightly taken for a new one.
bool UpgradePlan::HasLostEveryDisk() const {
  return std::ranges::all_of(cluster_.nodes(),
                             [&](ProcessId node) { return cluster_.WasReplaced(node); });
}

bool UpgradePlan::IsAnyProcessFinal() const {
  return std::ranges::any_of(Processes(), [&](ProcessId process) {
    return cluster_.IsUp(process) && cluster_.formats(process).is_final();
  });
}

void UpgradePlan::Look(Violations& violations) {
  if (origin_ != Origin::kPreviousRelease || is_final_) return;
  const std::vector<ProcessId> all = Processes();
  for (const ProcessId node : cluster_.nodes()) {
    if (!cluster_.IsUp(node)) continue;
    for (const topology::Region& region : cluster_.ring_node(node).ring().topology().regions) {
      const bool is_out = region.away || region.state == topology::RegionState::kRemoved;
      if (is_out) ever_away_.insert(region.id);
    }
  }
  is_final_ = IsAnyProcessFinal();
  if (!is_final_) return;
  if (!finalizes_ && !HasLostEveryDisk()) violations.Add("finalized: nobody has asked for it");
  for (const ProcessId process : all) {
    if (!cluster_.RunsPreviousRelease(process) || ever_away_.contains(process.region)) continue;
    const topology::Ring& ring = cluster_.ring(process.region);
    if (process.role == Role::kNode && !ring.HasNode({process.number})) continue;
    violations.Add("finalized: " + ToString(process) + " still runs the previous release");
  }
}

std::optional<std::string> UpgradePlan::Complaint() const {
  if (origin_ == Origin::kFinalized) return std::nullopt;
  if (!to_replace_.empty()) return ToString(to_replace_.front()) + " is not upgraded yet";
  if (origin_ == Origin::kPreviousRelease && !finalizes_) return std::nullopt;
  for (const ProcessId node : cluster_.nodes()) {
    if (!cluster_.IsUp(node)) return ToString(node) + " is down";
    const topology::Ring& ring = cluster_.ring_node(node).ring();
    const bool is_member = ring.IsKnown() && cluster_.ring(node.region).HasNode({node.number});
    if (is_member && ring.format() != kNewestFormat) {
      return ToString(node) + " still has format " + std::to_string(ring.format());
    }
  }
  return std::nullopt;
}

}  // namespace meridian::sim
