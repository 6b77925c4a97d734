// When the operations of Redis clients, and what follows from them, may have taken effect.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/checkers/linearizability.h"
#include "sim/checkers/redis_history.h"
#include "sim/checkers/redis_model.h"

namespace meridian::sim {

// Returns nothing unless this command of the operation gives a short TTL.
inline std::optional<OpInterval> IntervalOfExpiry(const RedisOp& op, const RedisWords& words,
                                                  bool is_known) {
  // Nodes round their clocks to milliseconds.
  static constexpr Duration kRounding = std::chrono::milliseconds(1);
  const Duration ttl = std::chrono::milliseconds(ShortTtlOf(words));
  if (ttl == Duration{}) return std::nullopt;
  return OpInterval{op.invoked + ttl - kRounding, is_known ? op.ended + ttl + kRounding : kNever};
}

// An operation follows the last known one of its pipeline, and any other event its operation. Each
// event has an `op`, an `interval` and `IsOp()`.
template <class Event>
std::vector<OpInterval> IntervalsOfEvents(const std::vector<Event>& events) {
  std::vector<OpInterval> intervals;
  std::map<std::size_t, std::size_t> last_of_pipeline;
  std::map<const RedisOp*, std::size_t> places;
  for (const Event& event : events) {
    const std::size_t place = intervals.size();
    OpInterval& interval = intervals.emplace_back(event.interval);
    if (!event.IsOp()) {
      if (places.contains(event.op)) interval.follows = places.at(event.op);
      continue;
    }
    const auto last = last_of_pipeline.find(event.op->pipeline);
    if (last != last_of_pipeline.end()) interval.follows = last->second;
    if (interval.is_known()) last_of_pipeline[event.op->pipeline] = places[event.op] = place;
  }
  return intervals;
}

}  // namespace meridian::sim
