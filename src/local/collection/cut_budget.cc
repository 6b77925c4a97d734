#include "local/collection/cut_budget.h"

#include <algorithm>

#include "topology/region_change.h"

namespace meridian::local {
namespace {

constexpr Duration kBudgetInterval = std::chrono::seconds(2);

}  // namespace

std::uint64_t BudgetOf(const topology::Limits& limits, DiskSpace disk) {
  return limits.held_bytes != 0 ? limits.held_bytes : disk.all_bytes / 100 * limits.held_percent;
}

const topology::Region* NextAway(const topology::Topology& topology,
                                 const std::set<RegionId>& in_the_way) {
  const topology::Region* next = nullptr;
  std::size_t answering = 0;
  std::size_t missed = 0;
  for (const topology::Region& region : topology.regions) {
    if (!topology::Topology::Serves(region) || region.away) continue;
    const bool is_missed = in_the_way.contains(region.id);
    ++(is_missed ? missed : answering);
    if (is_missed) next = &region;
  }
  return missed <= answering ? next : nullptr;
}

std::uint64_t CutBudget::Budget() const {
  const std::uint64_t of_node =
      BudgetOf(InForce().limits, gauge_ == nullptr ? DiskSpace{} : gauge_->Space());
  const unsigned shards = replica_.ring().serving_shards();
  return (of_node + shards - 1) / shards;
}

void CutBudget::Tick(Moment now) {
  if (now.monotonic < next_) return;
  next_ = now.monotonic + kBudgetInterval;
  const std::uint64_t budget = Budget();
  if (budget == 0) return;
  const std::uint64_t held = replica_.log().AboveFloors().bytes;
  if (!std::exchange(has_warned_, held >= budget / 2) && has_warned_) {
    log_.Write(Severity::kWarning, "log rows that cannot be trimmed take " + std::to_string(held) +
                                       " bytes of a budget of " + std::to_string(budget) +
                                       "; `meridian status` shows what blocks garbage collection");
  }
  if (held < budget) return;
  std::set<RegionId> in_the_way = cut_.RegionsInTheWay(now);
  for (const auto& [excused, until] : excused_until_) {
    if (now.monotonic < until) in_the_way.erase(excused);
  }
  const topology::Region* const region = NextAway(InForce(), in_the_way);
  if (region != nullptr) Propose(now, *region, true);
}

bool CutBudget::IsUsed() const {
  const std::uint64_t budget = Budget();
  return budget != 0 && replica_.log().AboveFloors().bytes >= budget;
}

// Once the node is left out or filled, the cut needs some rounds to move on.
void CutBudget::OnStanding(Moment now, const RegionStanding& standing) {
  for (const RegionId region : standing.missing_a_node) {
    excused_until_[region] = now.monotonic + 3 * cut_.interval();
  }
}

void CutBudget::OnCaughtUp(Moment now, const CaughtUp& word) {
  if (word.epoch != InForce().epoch || !InForce().IsAway(word.region)) return;
  Propose(now, *InForce().FindRegion(word.region), false);
}

void CutBudget::Propose(Moment now, const topology::Region& region, bool away) {
  const std::string line = "proposing that region " + region.name +
                           (away ? " is away: the log kept for it has reached its budget"
                                 : " counts again: it has caught up");
  Result<topology::Topology> next = topology::WithAway(InForce(), region.name, away);
  if (!next || !views_.Propose(now, std::move(*next))) return;
  log_.Write(away ? Severity::kWarning : Severity::kInfo, line);
}

void CutBudget::Describe(Moment, api::Report& report) const {
  const PartitionLog::Untrimmed held = replica_.log().AboveFloors();
  std::string away;
  for (const topology::Region& region : InForce().regions) {
    if (InForce().IsAway(region.id)) away += (away.empty() ? "" : ", ") + region.name;
  }
  report.Show({"stable_cut", "held_log_rows"}, held.rows);
  report.Show({"stable_cut", "held_bytes"}, held.bytes);
  report.Show({"stable_cut", "budget_bytes"}, Budget());
  report.Show({"stable_cut", "away"}, away);
  report.Gauge("stable_cut_held_log_rows", "Log entries above the stability frontier.", held.rows);
  report.Gauge(
      "stable_cut_held_bytes",
      "Estimated size of the log entries above the stability frontier, before compression.",
      held.bytes);
  report.Gauge("stable_cut_budget_bytes",
               "Size of retained log entries at which a region is marked away; 0 means no limit.",
               Budget());
  report.Gauge("stable_cut_region_away",
               "1 while the stability frontier advances without some region.",
               away.empty() ? 0 : 1);
}

}  // namespace meridian::local
