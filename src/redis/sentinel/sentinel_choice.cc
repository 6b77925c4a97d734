#include "redis/sentinel/sentinel_choice.h"

#include <algorithm>
#include <tuple>

namespace meridian::redis {
namespace {

constexpr Duration kNoticeableDistance = std::chrono::milliseconds(20);

bool IsClearlyBetter(const MasterCandidate& one, const MasterCandidate& other) {
  const auto order =
      std::tie(one.handicap, one.vicinity) <=> std::tie(other.handicap, other.vicinity);
  if (order != 0) return order < 0;
  return other.distance - one.distance > std::max(kNoticeableDistance, other.distance / 4);
}

}  // namespace

bool HasHeld(bool holds, Instant now, Instant& since) {
  since = holds ? std::min(since, now) : kNever;
  return holds && now - since >= kSentinelPatience;
}

const MasterCandidate* ChooseMaster(std::span<const MasterCandidate> candidates,
                                    std::string_view present) {
  const auto kept = std::ranges::find(candidates, present, &MasterCandidate::name);
  const MasterCandidate* best = kept == candidates.end() ? nullptr : &*kept;
  for (const MasterCandidate& each : candidates) {
    if (best == nullptr || IsClearlyBetter(each, *best)) best = &each;
  }
  return best == nullptr || best->handicap.is_unable ? nullptr : best;
}

}  // namespace meridian::redis
