#include "sim/homes/failover_plan.h"

#include <algorithm>

#include "sim/faults/faults.h"
#include "sim/homes/home_census.h"
#include "sim/world/sim_topology.h"

namespace meridian::sim {

using std::chrono::seconds;

void FailoverPlan::Start() {
  cluster_.queue().After(seconds(3), [this] {
    for (const ProcessId node : cluster_.nodes()) {
      if (takes_disks_) cluster_.BackUp(node);
    }
  });
  cluster_.queue().After(DrawBetween(random_, seconds(4), seconds(8)), [this] { Strike(); });
}

std::vector<ProcessId> FailoverPlan::ProcessesOf(RegionId region) const {
  std::vector<ProcessId> processes;
  for (const auto* const all : {&cluster_.nodes(), &cluster_.gateways()}) {
    std::ranges::copy_if(*all, std::back_inserter(processes),
                         [&](ProcessId process) { return process.region == region; });
  }
  return processes;
}

bool FailoverPlan::IsWhole() const {
  const homelog::State home = StateOn(CopyOfHomeOn(cluster_, ReplicasOfHome(cluster_).front()));
  return home.last.voters.ids.size() == 3 && home.committed >= home.last.voters.since;
}

void FailoverPlan::Strike() {
  if (is_stopped_) return;
  const std::size_t members = cluster_.topology().FindPlacement(kHomePlacement)->replicas.size();
  const RegionId any{static_cast<std::uint16_t>(random_.Between(1, members))};
  const RegionId region = random_.OneIn(4) ? any : RegionOfHome(cluster_);
  Duration length = DrawBetween(random_, seconds(5), seconds(11));
  const std::uint64_t kind = random_.Below(4);
  done_ += "; r" + std::to_string(region.value);
  if (takes_disks_ && kind != 0 && IsWhole()) {
    TakeDisks(region, DrawBetween(random_, {}, length));
  } else if (kind == 0) {
    Move(any);
    length = seconds(1);
  } else if (kind == 1) {
    done_ += " stops";
    StopFor(ProcessesOf(region), length);
  } else {
    CutOff(region, length);
  }
  cluster_.queue().After(length + DrawBetween(random_, {}, seconds(4)), [this] { Strike(); });
}

void FailoverPlan::CutOff(RegionId region, Duration length) {
  const std::uint64_t directions = random_.Between(1, 3);
  done_ += directions == 1 ? " is mute" : directions == 2 ? " is deaf" : " is cut off";
  for (const ProcessId own : cluster_.gateways()) {
    for (const ProcessId other : cluster_.gateways()) {
      if (own.region != region || other.region == region) continue;
      if ((directions & 1) != 0) cluster_.network().Cut(own, other);
      if ((directions & 2) != 0) cluster_.network().Cut(other, own);
      cluster_.queue().After(length, [this, own, other] {
        cluster_.network().Join(own, other);
        cluster_.network().Join(other, own);
      });
    }
  }
}

void FailoverPlan::StopFor(const std::vector<ProcessId>& processes, Duration length) {
  for (const ProcessId process : processes) {
    if (cluster_.IsUp(process)) cluster_.Crash(process, false);
    cluster_.queue().After(length + DrawBetween(random_, {}, seconds(1)), [this, process] {
      if (!cluster_.IsUp(process)) cluster_.Start(process);
    });
  }
}

void FailoverPlan::TakeDisks(RegionId region, Duration length) {
  takes_disks_ = false;
  const std::uint64_t kind = random_.Below(3);
  done_ += kind == 0 ? " is wiped" : kind == 1 ? " gets old copies" : " loses most disks";
  std::vector<ProcessId> struck =
      kind == 2 ? ReplicasOfHome(cluster_, region) : ProcessesOf(region);
  if (kind == 2) struck.resize(struck.size() / 2 + 1);
  StopFor(struck, length);
  for (const ProcessId process : struck) {
    if (process.role != Role::kNode) continue;
    kind == 1 ? cluster_.RestoreDisk(process) : cluster_.LoseDisk(process);
    cluster_.MarkCopied(process);
  }
}

void FailoverPlan::Move(RegionId to) {
  done_ += " may hand over to r" + std::to_string(to.value);
  const api::OrderHome order{"queues", api::HomeOrder::kMove,
                             cluster_.topology().FindRegion(to)->name};
  for (const ProcessId node : ReplicasOfHome(cluster_)) {
    cluster_.Ask(node, order, [](const api::ClientAnswer&) {});
  }
}

}  // namespace meridian::sim
