#include "api/clocks.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace meridian::api {
namespace {

// Greater readings are nonsense, and sums of them would overflow.
constexpr std::uint64_t kClockReadingMsMax = std::uint64_t{1} << 48;
constexpr double kSameClockWeight = 1e-9;

// Clocks of which no two are known to disagree.
struct ClockGroup {
  double weight = 0;
  Duration highest_least = Duration::min();
  Duration lowest_most = Duration::max();

  Duration DistanceFromObserver() const {
    return std::max({highest_least, -lowest_most, Duration{}});
  }
  // Zero if the clock agrees with all of the group.
  Duration LeadOf(const ClockOffset& offset) const {
    if (offset.least - lowest_most > kClockSkewMax) return offset.least - lowest_most;
    return highest_least - offset.most > kClockSkewMax ? offset.most - highest_least : Duration{};
  }
};

std::string LeadText(Duration ahead) {
  const std::int64_t tenths = Milliseconds(std::chrono::abs(ahead)) / 100;
  return "at least " + std::to_string(tenths / 10) + '.' + std::to_string(tenths % 10) +
         (ahead > Duration{} ? " s ahead of" : " s behind") + " the others";
}

}  // namespace

Duration ClockOffset::Proven() const {
  return std::max(least, std::min(most, Duration{}));
}

ClockOffset OffsetOfClock(std::uint64_t clock_ms, WallTime asked, WallTime answered) {
  using std::chrono::milliseconds;
  const WallTime shown(
      milliseconds(static_cast<std::int64_t>(std::min(clock_ms, kClockReadingMsMax))));
  // The observer's clock may have stepped back meanwhile, and the reading was rounded down.
  return {shown - std::max(asked, answered), shown + milliseconds(1) - std::min(asked, answered)};
}

ClockComparison::ClockComparison(const std::vector<ClockReading>& readings) {
  const auto width = [](const ClockReading& one) { return one.offset.most - one.offset.least; };
  std::map<std::string, ClockReading> narrowest;
  std::map<RegionId, double> counts;
  for (const ClockReading& reading : readings) {
    const auto [known, is_first] = narrowest.try_emplace(reading.process, reading);
    if (is_first) ++counts[reading.region];
    if (width(reading) < width(known->second)) known->second.offset = reading.offset;
  }
  for (const auto& [name, reading] : narrowest) {
    clocks_.push_back({reading, 1 / counts.at(reading.region)});
  }
  FindWhoIsOff();
}

// Each group that cannot grow has a member whose least offset is its highest.
void ClockComparison::FindWhoIsOff() {
  std::vector<ClockGroup> groups;
  double heaviest = 0;
  for (const Clock& last : clocks_) {
    ClockGroup& group = groups.emplace_back();
    group.highest_least = last.reading.offset.least;
    for (const Clock& clock : clocks_) {
      const auto [least, most] = clock.reading.offset;
      if (least > group.highest_least || group.highest_least - most > kClockSkewMax) continue;
      group.weight += clock.weight;
      group.lowest_most = std::min(group.lowest_most, most);
    }
    heaviest = std::max(heaviest, group.weight);
  }
  std::erase_if(groups, [&](const auto& one) { return heaviest - one.weight > kSameClockWeight; });
  if (groups.empty()) return;
  const ClockGroup right = std::ranges::min(groups, {}, &ClockGroup::DistanceFromObserver);
  is_tied_ = std::ranges::any_of(groups, [&](const ClockGroup& other) {
    return right.LeadOf({other.highest_least, other.lowest_most}) != Duration{};
  });
  for (Clock& clock : clocks_) clock.ahead = right.LeadOf(clock.reading.offset);
}

std::vector<const ClockComparison::Clock*> ClockComparison::ClocksOf(RegionId region) const {
  std::vector<const Clock*> found;
  for (const Clock& clock : clocks_) {
    if (clock.reading.region == region) found.push_back(&clock);
  }
  return found;
}

Duration ClockComparison::SpreadAtMost() const {
  if (clocks_.size() < 2) return {};
  ClockOffset all = clocks_.front().reading.offset;
  for (const Clock& clock : clocks_) {
    all.least = std::min(all.least, clock.reading.offset.least);
    all.most = std::max(all.most, clock.reading.offset.most);
  }
  return all.most - all.least;
}

bool ClockComparison::IsWorse(RegionId region, RegionId other) const {
  const auto is_off = [](const Clock* clock) { return clock->ahead != Duration{}; };
  const std::vector<const Clock*> own = ClocksOf(region);
  const std::vector<const Clock*> others = ClocksOf(other);
  return std::ranges::count_if(own, is_off) * std::ssize(others) >
         std::ranges::count_if(others, is_off) * std::ssize(own);
}

std::vector<std::string> ClockComparison::Findings(const topology::Topology& topology) const {
  std::vector<std::string> findings;
  for (const topology::Region& region : topology.regions) {
    const std::vector<const Clock*> own = ClocksOf(region.id);
    if (own.empty()) continue;
    const auto [first, last] = std::ranges::minmax(own, {}, &Clock::ahead);
    const Duration of_all = ClockOffset{first->ahead, last->ahead}.Proven();
    if (own.size() > 1 && of_all != Duration{}) {
      findings.push_back("The clocks of " + region.name + " are " + LeadText(of_all) + '.');
      continue;
    }
    for (const Clock* const clock : own) {
      if (clock->ahead == Duration{}) continue;
      findings.push_back("The clock of " + clock->reading.process + " in " + region.name + " is " +
                         LeadText(clock->ahead) + '.');
    }
  }
  if (is_tied_) {
    findings.emplace_back(
        "No majority of the clocks agrees, so those nearest to this machine's are taken as right.");
  }
  return findings;
}

}  // namespace meridian::api
