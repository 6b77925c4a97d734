#include "local/replica/seen_snapshot.h"

#include <algorithm>
#include <cstddef>

namespace meridian::local {

bool SeenSnapshot::Run::IsIn(const crdt::SeenVector& seen) const {
  const crdt::IntervalSet* const theirs = seen.SequencesOf(actor);
  return theirs != nullptr && theirs->ContainsAll(sequences);
}

SeenSnapshot::SeenSnapshot(const crdt::SeenVector& seen) {
  std::size_t count = 0;
  for (const auto& entry : seen.entries()) count += entry.sequences.intervals().size();
  runs_.reserve(count);
  for (const auto& [actor, sequences] : seen.entries()) {
    for (const crdt::Interval& interval : sequences.intervals()) runs_.push_back({actor, interval});
  }
}

bool SeenSnapshot::Contains(const crdt::Dot& dot) const {
  const auto last_of = [](const Run& run) { return crdt::Dot{run.actor, run.sequences.last}; };
  const auto run = std::ranges::lower_bound(runs_, dot, {}, last_of);
  return run != runs_.end() && run->actor == dot.actor && run->sequences.first <= dot.sequence;
}

bool SeenSnapshot::IsCoveredBy(const crdt::SeenVector& other) const {
  return std::ranges::all_of(runs_, [&](const Run& run) { return run.IsIn(other); });
}

crdt::SeenVector SeenSnapshot::Without(const crdt::SeenVector& other) const {
  crdt::SeenVector uncovered;
  for (const Run& run : runs_) {
    if (!run.IsIn(other)) uncovered.Add(run.actor, crdt::IntervalSet(run.sequences));
  }
  if (other.empty()) return uncovered;
  return uncovered.Without(other);
}

}  // namespace meridian::local
