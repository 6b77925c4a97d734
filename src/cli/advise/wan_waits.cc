#include "cli/advise/wan_waits.h"

#include <algorithm>
#include <vector>

namespace meridian::cli {
namespace {

// A write waits for the nearest standby. Only the home itself is nearer, wherever it is now.
std::optional<Duration> CommitTimeOf(const topology::Placement& home,
                                     const RoundTrips& round_trips) {
  if (home.survives != topology::Survives::kRegion) return Duration();
  std::vector<Duration> times;
  for (const auto& [region, time] : round_trips) {
    if (home.replicas.contains(region)) times.push_back(time);
  }
  std::ranges::sort(times);
  return times.size() < 2 ? std::nullopt : std::optional(times[1]);
}

}  // namespace

std::optional<Duration> MeanWanWait(const std::map<RegionId, RequestCounts>& requests,
                                    const topology::Namespace& space,
                                    const topology::Placement& home,
                                    const RoundTrips& round_trips) {
  const std::optional<Duration> commit = CommitTimeOf(home, round_trips);
  Duration sum{};
  std::int64_t count = 0;
  for (const auto& [region, counts] : requests) {
    const auto trip = round_trips.find(region);
    if (trip == round_trips.end() || !commit) return std::nullopt;
    const bool has_copy = home.replicas.contains(region);
    const auto reads = static_cast<std::int64_t>(counts.reads);
    const auto writes = static_cast<std::int64_t>(counts.writes);
    if (!has_copy || space.read_level != topology::ReadLevel::kOne) sum += reads * trip->second;
    sum += writes * (has_copy ? std::max(trip->second, *commit) : trip->second + *commit);
    count += reads + writes;
  }
  return count == 0 ? std::nullopt : std::optional(sum / count);
}

}  // namespace meridian::cli
