#include "wan/lifecycle/placement_exit.h"

#include <algorithm>
#include <set>

namespace meridian::wan {
namespace {

// No write of an earlier epoch is under way after this.
constexpr Duration kEpochSettles = std::chrono::seconds(5);
// An older answer or report shows nothing.
constexpr Duration kEvidenceLasts = std::chrono::seconds(5);

}  // namespace

void PlacementExit::OnHoldings(Moment now, RegionId from, const HoldingsAnswer& answer) {
  if (figures_.empty() || answer.epoch != ring_.topology().epoch.value) return;
  Told& told = told_.try_emplace(from, Told{now.monotonic, {}, false, {}}).first->second;
  told.last = now.monotonic;
  told.is_joining = answer.is_joining;
  told.held.clear();
  for (const crdt::PartitionSeen& one : answer.partitions) told.held[one.key] = one.seen;
}

void PlacementExit::FollowView() {
  told_.clear();
  progress_.clear();
  figures_.clear();
}

void PlacementExit::Beat(Moment now, const Ask& ask) {
  figures_.clear();
  if (ring_.removed() != Epoch{}) return;
  std::set<RegionId> others;
  for (const topology::Placement& placement : ring_.topology().placements) {
    if (placement.leaving != ring_.self().region || placement.HasLog()) continue;
    for (const auto& [region, copies] : placement.Staying()) others.insert(region);
    figures_.push_back(Measure(now, placement));
  }
  for (const RegionId region : others) ask(region, HoldingsRequest{ring_.IsJoining()});
}

// A region that is joining compares its rows with a holder before it serves, perhaps with this one.
bool PlacementExit::HasTold(Moment now, RegionId region) const {
  const auto told = told_.find(region);
  return told != told_.end() && !told->second.is_joining &&
         told->second.last - told->second.first >= kEpochSettles &&
         now.monotonic - told->second.last <= kEvidenceLasts;
}

PlacementExit::Dots PlacementExit::OnNodes(PlacementId placement) const {
  Dots dots;
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    if (key.placement == placement) dots[key] = replicas_.OnAnyNode(key);
  }
  return dots;
}

// The goal, without what a lost disk has taken, and with all that no other holder has minted.
PlacementExit::Dots PlacementExit::Owed(const topology::Placement& placement,
                                        const Dots& goal) const {
  Dots owed = OnNodes(placement.id);
  for (auto& [key, dots] : owed) {
    const crdt::SeenVector orphans =
        dots.Only([&](Actor actor) { return !placement.IsServedIn(actor.region()); });
    dots = dots.Common(goal.at(key));
    dots.Merge(orphans);
  }
  return owed;
}

ExitFigures PlacementExit::Measure(Moment now, const topology::Placement& placement) {
  Progress& progress = progress_[placement.id];
  ExitFigures figures{placement.id, {}, 0};
  const Instant since =
      std::max(progress.settled_at.value_or(Instant{}), now.monotonic - kEvidenceLasts);
  figures.awaited = ring_.NamesOf(replicas_.UnsettledNodes(placement.id, since));
  if (progress.settled_at && !progress.goal && figures.awaited.empty()) {
    progress.goal = OnNodes(placement.id);
  }
  const Dots owed = progress.goal ? Owed(placement, *progress.goal) : OnNodes(placement.id);
  for (const auto& [region, copies] : placement.Staying()) {
    std::uint64_t missing = 0;
    const auto told = told_.find(region);
    for (const auto& [key, dots] : owed) {
      const bool has_some = told != told_.end() && told->second.held.contains(key);
      missing += has_some ? dots.Without(told->second.held.at(key)).Count() : dots.Count();
    }
    if (told == told_.end()) figures.missing.reset();
    if (figures.missing) figures.missing = std::max(*figures.missing, missing);
    if (!HasTold(now, region) || (progress.goal && missing != 0)) {
      figures.awaited.push_back(ring_.topology().FindRegion(region)->name);
    }
  }
  if (!progress.settled_at && figures.awaited.empty()) progress.settled_at = now.monotonic;
  const bool is_stable = ring_.stage() == topology::Stage::kStable;
  if (figures.awaited.empty() && (!progress.goal || !is_stable)) {
    figures.awaited.push_back(ring_.region().name);
  }
  return figures;
}

}  // namespace meridian::wan
