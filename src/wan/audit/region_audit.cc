#include "wan/audit/region_audit.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr std::size_t kOrderedAtOnce = 4;
constexpr std::size_t kEndedKept = 8;
constexpr Duration kSettleMax = std::chrono::seconds(30);
constexpr Duration kStuckAfter = std::chrono::seconds(10);
constexpr std::size_t kLinesMax = 100;  // of one comparison
constexpr std::size_t kLeftMax = 10'000;
constexpr unsigned kIdBits = 24;  // questions of a comparison have so many ids

}  // namespace

RegionAudit::RegionAudit(const topology::Ring& ring, RingCopies& copies, std::uint64_t boot_id,
                         RegionAuditOptions options, Send send)
    : ring_(ring),
      copies_(copies),
      options_(options),
      send_(std::move(send)),
      random_(boot_id),
      boot_id_(boot_id) {}

void RegionAudit::OnBeat(Moment now, std::uint32_t share, std::uint32_t shares,
                         const std::vector<Neighbour>& neighbours) {
  for (const Neighbour& neighbour : neighbours) {
    neighbours_[neighbour.id] = neighbour;
    FollowBacklog(now, neighbour);
    if (pairs_.try_emplace(neighbour.id).second) pairs_[neighbour.id].last_end = now.monotonic;
    for (auto& [number, run] : runs_) {
      Comparison& comparison = *run.comparison;
      if (comparison.order().with != neighbour.id || comparison.is_done()) continue;
      comparison.LimitSettle(SettleWith(neighbour.id));
      const bool gives_way = !run.is_ordered && IsCatchingUp(now, neighbour.id);
      if (!neighbour.is_alive || gives_way) comparison.Abort(now);
    }
  }
  BeginStanding(now, share, shares);
}

// Only a new low counts, so that live writes beside a stuck backlog do not pass for progress.
void RegionAudit::FollowBacklog(Moment now, const Neighbour& neighbour) {
  if (!neighbour.is_alive || neighbour.lag <= kSettleMax) {
    backlogs_.erase(neighbour.id);
    return;
  }
  Shrinking& backlog =
      backlogs_.try_emplace(neighbour.id, Shrinking{neighbour.backlog}).first->second;
  if (neighbour.backlog < backlog.least) backlog = {neighbour.backlog, now.monotonic + kStuckAfter};
}

bool RegionAudit::IsCatchingUp(Moment now, RegionId region) const {
  const auto backlog = backlogs_.find(region);
  return backlog != backlogs_.end() && now.monotonic < backlog->second.until;
}

void RegionAudit::BeginStanding(Moment now, std::uint32_t share, std::uint32_t shares) {
  for (const auto& [id, neighbour] : neighbours_) {
    if (!Asks(id) || !neighbour.is_alive) continue;
    const auto spread = static_cast<std::uint64_t>(options_.interval.count());
    const auto [next, is_new] = next_round_.try_emplace(id);
    if (is_new) {
      // Gateways that start together do not ask together, and the system may be settling yet.
      next->second = now.monotonic + options_.interval / 2 +
                     Duration(static_cast<std::int64_t>(random_.Below(spread + 1)));
    }
    if (now.monotonic < next->second || IsComparing(id) || IsCatchingUp(now, id)) continue;
    next->second = now.monotonic + options_.interval;
    ComparisonOrder order;
    order.with = id;
    order.bytes_per_second = options_.bytes_per_second;
    order.share = share;
    order.shares = shares;
    Start(now, std::move(order), false);
  }
}

std::optional<std::uint64_t> RegionAudit::Begin(Moment now, ComparisonOrder order) {
  const auto neighbour = neighbours_.find(order.with);
  const auto ordered = std::ranges::count_if(runs_, [](const auto& run) {
    return run.second.is_ordered && !run.second.comparison->is_done();
  });
  if (neighbour == neighbours_.end() || !neighbour->second.is_alive ||
      static_cast<std::size_t>(ordered) >= kOrderedAtOnce) {
    return std::nullopt;
  }
  // It takes the place of the standing one.
  for (auto& [number, run] : runs_) {
    const bool is_same = run.comparison->order().with == order.with && !run.is_ordered;
    if (is_same && !run.comparison->is_done()) run.comparison->Abort(now);
  }
  next_round_[order.with] = now.monotonic + options_.interval;
  return Start(now, std::move(order), true);
}

Duration RegionAudit::SettleWith(RegionId region) const {
  return std::min(std::max(options_.settle, 2 * neighbours_.at(region).lag), kSettleMax);
}

std::uint64_t RegionAudit::Start(Moment now, ComparisonOrder order, bool is_ordered) {
  const RegionId with = order.with;
  const Duration settle = SettleWith(with);
  const std::uint64_t number = ++last_run_;
  Run& run = runs_[number];
  run.is_ordered = is_ordered;
  run.comparison = std::make_unique<Comparison>(
      ring_, copies_, std::move(order), boot_id_ + (number << kIdBits), settle,
      [this, with](Moment at, const WanMessage& message) { send_(at, with, message); });
  run.comparison->Start(now);
  return number;
}

const Comparison* RegionAudit::Find(std::uint64_t number) const {
  const auto run = runs_.find(number);
  return run == runs_.end() ? nullptr : run->second.comparison.get();
}

bool RegionAudit::IsComparing(RegionId with) const {
  return std::ranges::any_of(runs_, [&](const auto& run) {
    return run.second.comparison->order().with == with && !run.second.comparison->is_done();
  });
}

void RegionAudit::OnAnswer(Moment now, RegionId from, WanMessage& answer) {
  for (auto& [number, run] : runs_) {
    if (run.comparison->order().with == from) run.comparison->OnAnswer(now, answer);
  }
}

void RegionAudit::FollowView(Moment now) {
  for (auto& [number, run] : runs_) {
    if (!run.comparison->is_done()) run.comparison->Abort(now);
  }
}

void RegionAudit::Tick(Moment now) {
  for (auto& [number, run] : runs_) run.comparison->Tick(now);
  CountEnded(now);
}

void RegionAudit::CountEnded(Moment now) {
  std::size_t kept = 0;
  for (auto run = runs_.end(); run != runs_.begin();) {
    --run;
    const Comparison& comparison = *run->second.comparison;
    if (!comparison.is_done()) continue;
    if (!std::exchange(run->second.is_counted, true) && comparison.order().mends) {
      Count(now, comparison);
    }
    if (run->second.is_ordered && ++kept <= kEndedKept) continue;
    run = runs_.erase(run);
  }
}

void RegionAudit::Count(Moment now, const Comparison& comparison) {
  PairFigures& pair = pairs_[comparison.order().with];
  const ComparisonFigures& figures = comparison.figures();
  ++(figures.complete ? pair.rounds : pair.incomplete);
  if (figures.complete) {
    pair.last_end = now.monotonic;
    pair.ttl_values = figures.ttl_values;
  }
  pair.left_to_ring += figures.left_to_ring;
  pair.bytes += figures.bytes;
  std::vector<DifferingRow> news;
  for (const DifferingRow& row : comparison.rows()) {
    // What nobody can mend is found by every comparison, and counted once.
    if (left_.size() >= kLeftMax) left_.clear();
    const std::pair name(row.wrong, row.key);
    const bool is_new = row.mended ? left_.erase(name) == 0 : left_.insert(name).second;
    const auto cause = static_cast<std::size_t>(row.cause);
    pair.found[cause] += is_new ? 1 : 0;
    pair.mended[cause] += row.mended ? 1 : 0;
    if (is_new || row.mended) news.push_back(row);
  }
  Tell(comparison.order().with, news);
}

void RegionAudit::Tell(RegionId with, const std::vector<DifferingRow>& rows) {
  const topology::Topology& topology = ring_.topology();
  const auto name_of = [&](RegionId id) {
    const topology::Region* const region = topology.FindRegion(id);
    return region == nullptr ? std::to_string(id.value) : region->name;
  };
  const std::string begin = "audit with " + name_of(with) + ": ";
  for (std::size_t i = 0; i < std::min(rows.size(), kLinesMax); ++i) {
    const DifferingRow& row = rows[i];
    lines_.push_back(begin + "key " + row.key.key + " is wrong in " + name_of(row.wrong) + " (" +
                     local::NameOf(row.cause) + ")" + (row.mended ? ", repaired" : ""));
  }
  if (rows.size() <= kLinesMax) return;
  lines_.push_back(begin + "and " + std::to_string(rows.size() - kLinesMax) + " more");
}

Instant RegionAudit::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [number, run] : runs_) {
    if (run.comparison->is_done()) {
      if (!run.is_counted) return Instant{};
    } else {
      next = std::min(next, run.comparison->NextDeadline());
    }
  }
  return next;
}

}  // namespace meridian::wan
