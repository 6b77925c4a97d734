#include "crdt/types/header.h"

#include <algorithm>
#include <tuple>

namespace meridian::crdt {
namespace {

constexpr std::uint64_t kLastMillisecond = UINT64_MAX >> 16;

// A version that cannot be decoded was written by nobody, and the audit will mend the row.
Header UnitedHeaders(const Row& row, std::vector<Life> lives) {
  Header all;
  for (const Version& version : row.versions) {
    if (!version.is_header) continue;
    Result<Header> one = Decode<Header>(*version.value);
    if (!one) continue;
    if (one->life != Life{}) lives.push_back(std::move(one->life));
    all.timers.insert(all.timers.end(), one->timers.begin(), one->timers.end());
    all.deleted_at = std::max(all.deleted_at, one->deleted_at);
    all.deleted.Merge(one->deleted);
    all.expired = {std::max(all.expired.era, one->expired.era),
                   std::max(all.expired.before, one->expired.before)};
    all.has_eras = true;
  }
  if (!lives.empty()) all.life = Merged(lives);
  all.SortTimers();
  return all;
}

}  // namespace

// A timer whose deadline is kLongAgo closes its era: it also reaches whatever is written later.
TimerReach Timer::ReachOf() const {
  if (deadline_ms == kLongAgo) return {era, {UINT64_MAX}};
  return {era, std::max(stamp, Stamp{std::min(deadline_ms, kLastMillisecond) << 16})};
}

std::uint64_t Header::CarriedBy(Stamp stamp, Lineage lineage) const {
  if (lineage.era != Stamp{} || lineage.deadline_ms != 0) return OrNoDeadline(lineage.deadline_ms);
  const auto stamp_ms = static_cast<std::uint64_t>(stamp.milliseconds());
  std::uint64_t first = life.ends_ms > stamp_ms ? life.ends_ms : kNoDeadline;
  for (const std::uint64_t ended_ms : life.ended_ms) {
    if (ended_ms > stamp_ms) first = std::min(first, ended_ms);
  }
  return first;
}

std::uint64_t Header::DeadlineOf(Stamp stamp, Lineage lineage) const {
  if (expired.Has(lineage.era, stamp)) return kLongAgo;
  std::uint64_t deadline_ms = CarriedBy(stamp, lineage);
  bool is_replaced = false;
  for (const Timer& timer : timers) {
    if (timer.since_ms >= deadline_ms || !timer.ReachOf().Has(lineage.era, stamp)) continue;
    deadline_ms = is_replaced ? std::max(deadline_ms, timer.deadline_ms) : timer.deadline_ms;
    is_replaced = true;
  }
  const bool is_late = lineage.began_ms != 0 && !is_replaced && deadline_ms == kNoDeadline;
  return is_late ? LateDeadlineOf(lineage) : deadline_ms;
}

std::uint64_t Header::LateDeadlineOf(Lineage lineage) const {
  const Stamp began{lineage.began_ms << 16};
  std::uint64_t last_ms = expired.Has(lineage.era, began) ? kLongAgo : 0;
  for (const Timer& timer : timers) {
    if (timer.ReachOf().Has(lineage.era, began)) last_ms = std::max(last_ms, timer.deadline_ms);
  }
  return OrNoDeadline(last_ms);
}

Stamp Header::Latest() const {
  Stamp latest = std::max({life.Begin(), deleted_at, expired.before});
  for (const Timer& timer : timers) latest = std::max(latest, timer.stamp);
  return latest;
}

std::vector<std::uint64_t> DueInstantsOf(const Row& row) {
  const auto ms_of = [](Stamp stamp) { return static_cast<std::uint64_t>(stamp.milliseconds()); };
  const Header header = UnitedHeaders(row, {});
  std::vector<std::uint64_t> instants = header.life.ended_ms;
  instants.push_back(header.life.ends_ms);
  instants.push_back(ms_of(header.deleted_at));
  for (const Timer& timer : header.timers) {
    const bool has_no_instant = timer.deadline_ms == kNoDeadline || timer.deadline_ms == kLongAgo;
    instants.push_back(has_no_instant ? ms_of(timer.stamp) : timer.deadline_ms);
  }
  for (const Version& version : row.versions) instants.push_back(version.lineage.deadline_ms);
  std::erase(instants, 0);
  std::ranges::sort(instants);
  instants.erase(std::ranges::unique(instants).begin(), instants.end());
  return instants;
}

void Header::SortTimers() {
  std::ranges::sort(timers, [](const Timer& a, const Timer& b) {
    return std::tie(a.since_ms, b.deadline_ms, a.era, a.stamp) <
           std::tie(b.since_ms, a.deadline_ms, b.era, b.stamp);
  });
  timers.erase(std::ranges::unique(timers).begin(), timers.end());
}

Header HeaderOf(const Row& life) {
  if (std::ranges::none_of(life.versions, &Version::HasClientValue)) return UnitedHeaders(life, {});
  return UnitedHeaders(life, {LifeOf(life)});
}

bool HasTimers(const Row& row) {
  return std::ranges::any_of(row.versions, &Version::is_header);
}

Header TimersOf(const Row& row) {
  return UnitedHeaders(row, {});
}

// A value's stamp is its era, and its own TTL is the deadline that it carries.
std::uint64_t ExpiryOf(const Row& row, const Version& version) {
  if (version.is_header || !HasTimers(row)) return version.expires_ms;
  return OrZero(TimersOf(row).DeadlineOf(version.stamp, {version.stamp, version.expires_ms}));
}

bool HasExpired(const Row& row, const Version& version, std::uint64_t now_ms) {
  return OrNoDeadline(ExpiryOf(row, version)) <= now_ms;
}

}  // namespace meridian::crdt
