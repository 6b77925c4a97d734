#include "node/requests/heard_writes.h"

#include <algorithm>
#include <utility>

namespace meridian::node {

void HeardWrites::Note(const local::Dependencies& dependencies) {
  for (const auto& [key, dots] : dependencies.dots) {
    if (dots.empty()) periods_[0].unknown.insert(key);
    periods_[0].dots[key].Merge(dots);
  }
  for (const api::HomePosition& end : dependencies.homes) {
    const Result<homelog::Position> position = Decode<homelog::Position>(end.position);
    if (!position) continue;
    homelog::Position& known = periods_[0].homes[end.placement];
    known = std::max(known, *position);
  }
}

void HeardWrites::EndDoubt(ProcessId peer) {
  for (Period& period : periods_) period.doubted.erase(peer);
}

bool HeardWrites::Doubts(ProcessId peer) const {
  return periods_[0].doubted.contains(peer) || periods_[1].doubted.contains(peer);
}

void HeardWrites::Tick(Instant now) {
  static constexpr Duration kPeriod = std::chrono::seconds(30);
  if (now < period_ends_at_) return;
  period_ends_at_ = now + kPeriod;
  periods_[1] = std::exchange(periods_[0], {});
}

bool HeardWrites::AreAmong(crdt::PartitionKey partition, const crdt::SeenVector& seen) const {
  return std::ranges::all_of(periods_, [&](const Period& period) {
    const auto heard = period.dots.find(partition);
    return period.Knows(partition) && (heard == period.dots.end() || seen.Covers(heard->second));
  });
}

void HeardWrites::AddTo(crdt::PartitionKey partition,
                        std::optional<crdt::SeenVector>& needs) const {
  for (const Period& period : periods_) {
    const auto heard = period.dots.find(partition);
    if (!period.Knows(partition)) needs.reset();
    if (needs && heard != period.dots.end()) needs->Merge(heard->second);
  }
}

void HeardWrites::Raise(PlacementId home, Bytes& needs) const {
  for (const Period& period : periods_) {
    const auto heard = period.homes.find(home);
    if (heard == period.homes.end()) continue;
    const Result<homelog::Position> own = Decode<homelog::Position>(needs);
    if (needs.empty() || (own && *own < heard->second)) needs = Encode(heard->second);
  }
}

}  // namespace meridian::node
