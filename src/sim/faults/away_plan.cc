#include "sim/faults/away_plan.h"

#include "topology/region_change.h"
#include "topology/topology_writer.h"

namespace meridian::sim {

Absence DrawAbsence(Random random) {
  if (!random.OneIn(5)) return {};
  return {std::chrono::milliseconds(random.Between(500, 4000)),
          std::chrono::milliseconds(random.Between(10'000, 20'000))};
}

std::string Absence::ToString() const {
  if (!is_on()) return {};
  return "; a region is away after " + std::to_string(Milliseconds(after)) + "ms for " +
         std::to_string(Milliseconds(lasts)) + "ms";
}

void AwayPlan::Start() {
  const std::vector<topology::Region>& regions = cluster_.topology().regions;
  if (!absence_.is_on() || regions.size() < 2) return;
  region_ = regions[random_.Between(1, regions.size() - 1)].id;
  until_ = cluster_.now() + absence_.after + absence_.lasts;
  cluster_.queue().After(absence_.after / 2, [this] { UseKeys(false); });
  cluster_.queue().After(absence_.after, [this] { Step(); });
  cluster_.queue().After(absence_.after, [this] { UseKeys(true); });
  cluster_.queue().After(absence_.after + absence_.lasts / 2, [this] { StepClocks(); });
}

// Other faults heal links when they end, so these are cut again and again.
void AwayPlan::Step() {
  const bool is_away = cluster_.now() < until_;
  SetLinks(is_away);
  if (!is_away) return;
  CallAway();
  cluster_.queue().After(std::chrono::seconds(1), [this] { Step(); });
}

void AwayPlan::SetLinks(bool are_cut) {
  for (const ProcessId from : cluster_.gateways()) {
    for (const ProcessId to : cluster_.gateways()) {
      if ((from.region == region_) == (to.region == region_)) continue;
      are_cut ? cluster_.network().Cut(from, to) : cluster_.network().Join(from, to);
    }
  }
}

void AwayPlan::CallAway() {
  const topology::Ring& ring = cluster_.ring({1});
  const topology::Region& region = *ring.topology().FindRegion(region_);
  const auto next = topology::WithAway(ring.topology(), region.name, true);
  if (region.away || !next) return;
  AskFirstRegion(api::ApplyTopology{next->epoch.value, topology::WriteTopology(*next)});
}

void AwayPlan::AskFirstRegion(const api::Command& command) {
  const topology::Ring& ring = cluster_.ring({1});
  cluster_.Ask(ring.Process(random_.Pick(ring.region().nodes).id), command,
               [](const api::ClientAnswer&) {});
}

// The clients' few keys are written all the time, so hardly one of them is ever collected.
void AwayPlan::UseKeys(bool deletes) {
  for (int i = 0; i < 8; ++i) {
    const api::OnKey on{"default", "away-" + std::to_string(i), {}};
    AskFirstRegion(deletes ? api::Command(api::Delete{on, {}}) : api::Put{on, on.key, {}});
  }
}

void AwayPlan::StepClocks() {
  for (const auto* all : {&cluster_.nodes(), &cluster_.gateways()}) {
    for (const ProcessId process : *all) cluster_.at(process).StepWallClock(std::chrono::days(30));
  }
}

std::optional<std::string> AwayPlan::Complaint() const {
  if (!cluster_.ring({1}).topology().IsAway(region_)) return std::nullopt;
  return "region " + std::to_string(region_.value) + " is still away";
}

}  // namespace meridian::sim
