#include "types/summary.h"

#include <algorithm>

namespace meridian::types {
namespace {

constexpr DeadlineRange kExpiredForGood{crdt::kLongAgo, crdt::kLongAgo};
constexpr std::size_t kErasWithOwnBounds = 4;

bool ReachesAll(const crdt::TimerReach& reach, const Bounds& bounds) {
  return reach.Has(bounds.highest_era, bounds.highest_stamp);
}

bool ReachesAny(const crdt::TimerReach& reach, const Bounds& bounds) {
  return reach.Has(bounds.lowest_era, bounds.lowest_stamp);
}

// A version without a lineage takes its deadline from the life of format 2.
DeadlineRange CarriedWithin(const crdt::Header& header, const Bounds& bounds) {
  DeadlineRange range{bounds.earliest_carried_ms, bounds.latest_carried_ms};
  if (bounds.lowest_era != crdt::Stamp{} || range.latest_ms != crdt::kNoDeadline) return range;
  if (bounds.highest_era == crdt::Stamp{} && range.earliest_ms == crdt::kNoDeadline) {
    range.latest_ms = header.CarriedBy(bounds.highest_stamp, {});
  }
  range.earliest_ms = std::min(range.earliest_ms, header.CarriedBy(bounds.lowest_stamp, {}));
  return range;
}

}  // namespace

Bounds Bounds::Of(crdt::Stamp stamp, crdt::Lineage lineage) {
  const std::uint64_t carried_ms = crdt::OrNoDeadline(lineage.deadline_ms);
  const crdt::Stamp began{lineage.began_ms << 16};
  const crdt::Stamp lowest = lineage.began_ms == 0 ? stamp : std::min(stamp, began);
  return {lineage.era, lineage.era, lowest, stamp, carried_ms, carried_ms};
}

void Bounds::Merge(const Bounds& other) {
  lowest_era = std::min(lowest_era, other.lowest_era);
  highest_era = std::max(highest_era, other.highest_era);
  lowest_stamp = std::min(lowest_stamp, other.lowest_stamp);
  highest_stamp = std::max(highest_stamp, other.highest_stamp);
  earliest_carried_ms = std::min(earliest_carried_ms, other.earliest_carried_ms);
  latest_carried_ms = std::max(latest_carried_ms, other.latest_carried_ms);
}

void DeadlineRange::Merge(const DeadlineRange& other) {
  if (other.IsEmpty()) return;
  earliest_ms = std::min(earliest_ms, other.earliest_ms);
  latest_ms = std::max(latest_ms, other.latest_ms);
}

// This is Header::DeadlineOf in interval arithmetic.
DeadlineRange DeadlinesOf(const crdt::Header& header, const Bounds& bounds) {
  if (ReachesAll(header.expired, bounds)) return kExpiredForGood;
  DeadlineRange carried = CarriedWithin(header, bounds);
  DeadlineRange replaced;
  for (const crdt::Timer& timer : header.timers) {
    if (!ReachesAny(timer.ReachOf(), bounds)) continue;
    const bool reaches_all = ReachesAll(timer.ReachOf(), bounds);
    if (!replaced.IsEmpty() && timer.since_ms < replaced.latest_ms) {
      replaced.latest_ms = std::max(replaced.latest_ms, timer.deadline_ms);
      if (reaches_all && timer.since_ms < replaced.earliest_ms) {
        replaced.earliest_ms = std::max(replaced.earliest_ms, timer.deadline_ms);
      }
    }
    if (carried.IsEmpty() || timer.since_ms >= carried.latest_ms) continue;
    replaced.Merge({timer.deadline_ms, timer.deadline_ms});
    if (reaches_all) carried.latest_ms = timer.since_ms;
  }
  replaced.Merge(carried);
  if (ReachesAny(header.expired, bounds)) replaced.Merge(kExpiredForGood);
  return replaced;
}

void VersionGroup::Add(const Bounds& more) {
  const auto at = std::ranges::find_if(
      bounds, [&](const Bounds& one) { return one.highest_era >= more.lowest_era; });
  if (at != bounds.end() && at->lowest_era <= more.lowest_era) return at->Merge(more);
  bounds.insert(at, more);
  if (bounds.size() <= kErasWithOwnBounds) return;
  bounds[1].Merge(bounds[0]);
  bounds.erase(bounds.begin());
}

DeadlineRange VersionGroup::DeadlinesUnder(const crdt::Header& header) const {
  DeadlineRange all;
  for (const Bounds& one : bounds) all.Merge(DeadlinesOf(header, one));
  return all;
}

Extent Summary::ExtentOf() const {
  Extent extent{.holds_any = visible.versions + expired.versions != 0, .latest = latest};
  if (count == 0) return extent;
  for (const Bounds& one : visible.bounds) {
    extent.Merge({true, one.lowest_era, one.highest_era, one.lowest_stamp, longest_ms});
  }
  return extent;
}

}  // namespace meridian::types
