#include "wan/shipping/watermark.h"

#include <algorithm>

#include "base/check.h"

namespace meridian::wan {

void Watermark::Update(const std::function<bool(crdt::PartitionKey)>& is_mine) {
  const std::vector<crdt::PartitionKey>& shared = replicas_.partitions();
  std::erase_if(marks_, [&](const auto& mark) {
    return !std::ranges::binary_search(shared, mark.first) || !is_mine(mark.first);
  });
  for (const crdt::PartitionKey key : shared) {
    if (!is_mine(key)) continue;
    Mark& mark = marks_[key];
    const std::optional<Instant> reached = mark.reached;
    Advance(key, mark);
    MERIDIAN_CHECK(mark.reached >= reached);  // Only a doubt takes it back.
  }
}

void Watermark::Advance(crdt::PartitionKey key, Mark& mark) const {
  if (mark.goal_until && outbox_.NotHeld(key, mark.goal).empty()) {
    mark.reached = mark.goal_until;
    mark.goal_until.reset();
  }
  const std::optional<Instant> until = replicas_.AcknowledgedUntil(key);
  if (!until || (mark.reached && *until <= *mark.reached)) return;
  const std::uint64_t state = replicas_.changed_at(key);
  if (mark.held_at != state) {
    const crdt::SeenVector& seen = replicas_.OwnUnion(key);
    if (!outbox_.NotHeld(key, seen).empty()) {
      if (!mark.goal_until) {
        mark.goal_until = until;
        mark.goal = seen;
      }
      return;
    }
    mark.held_at = state;
  }
  mark.reached = until;
  mark.goal_until.reset();
}

void Watermark::Doubt(crdt::PartitionKey key) {
  if (const auto mark = marks_.find(key); mark != marks_.end()) mark->second = {};
}

std::optional<Instant> Watermark::Of(crdt::PartitionKey key) const {
  const auto mark = marks_.find(key);
  return mark == marks_.end() ? std::nullopt : mark->second.reached;
}

std::optional<Instant> Watermark::Lowest() const {
  std::optional<Instant> lowest;
  for (const auto& [key, mark] : marks_) {
    if (!mark.reached) return std::nullopt;
    lowest = std::min(lowest.value_or(*mark.reached), *mark.reached);
  }
  return lowest;
}

}  // namespace meridian::wan
