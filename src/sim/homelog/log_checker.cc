#include "sim/homelog/log_checker.h"

#include <algorithm>

namespace meridian::sim {
namespace {

// This is the lease of five seconds on the slowest clock.
constexpr std::uint64_t kLostMsMax = 5400;

}  // namespace

void LogChecker::Complain(std::string violation) {
  if (std::ranges::count(violations_, violation) == 0) violations_.push_back(std::move(violation));
}

void LogChecker::OnWritten(RegionId region, const homelog::State& before, const LogDisk& disk) {
  const homelog::State after = StateOn(disk);
  if (after.is_home && after.last.at.term != before.last.at.term) OnNewHome(before, after);
  if (after.is_home && after.last.voters.since > before.last.at.index)
    voters_at_[after.last.at] = after.last.voters;
  may_lose_ = may_lose_ || (was_forced_ && HasBypassedTheForcedCopy());
  if (after.condition != homelog::Condition::kComplete) return;
  const std::map<Bytes, Bytes> rows = ClientRowsOn(disk);
  if (rows_at_.try_emplace(after.last.at, rows).first->second != rows) Complain("a copy is torn");
  for (const auto& [key, value] : rows) holders_[key].insert(region);
}

// Where there are two voters and both are needed, forcing either loses nothing the first time.
void LogChecker::OnNewHome(const homelog::State& before, const homelog::State& after) {
  const homelog::Term& term = after.promised;
  if (term.round != 0) {
    if (before.last.at.term.generation != term.generation) Complain("a force is overturned");
    std::uint64_t& kept_ms = kept_until_ms_[before.last.at.term];
    kept_ms = std::max(kept_ms, after.inherited_ms);
    return;
  }
  if (!after.last.voters.may_serve_alone) {
    if (!rows_at_.empty() && !may_lose()) Complain("a second log has begun");
    return;
  }
  const homelog::Voters& voters = before.last.voters;
  const bool is_safe = before.condition == homelog::Condition::kComplete && voters.Has(before.id) &&
                       voters.ids.size() <= 2 && voters.since <= before.committed;
  may_lose_ = may_lose_ || !is_safe || was_forced_;
  was_forced_ = true;
  forced_ = before;
  forced_generation_ = term.generation;
}

// The old home may have found a majority of other voters, without the forced copy's knowing.
bool LogChecker::HasBypassedTheForcedCopy() const {
  return std::ranges::any_of(voters_at_, [&](const auto& change) {
    const auto& [at, voters] = change;
    return at > forced_.last.at && at.term.generation < forced_generation_ &&
           voters.ids.size() > 1 &&
           voters.IsMajority([&](homelog::CopyId id) { return id != forced_.id; });
  });
}

void LogChecker::OnRun(const homelog::Term& term) {
  homelog::Term& latest = latest_run_[term.generation];
  latest = std::max(latest, term);
  if (!survives_region_ && term != latest) Complain("two homes run requests");
}

void LogChecker::OnPushAnswered(const Bytes& item, const homelog::EntryHeader& entry) {
  pushes_.push_back({item, entry});
  if (may_lose() || was_forced_) return;
  if (holders_[item].size() < 2) Complain("a push is answered that only one region holds");
}

void LogChecker::OnReadAnswered(std::size_t pushes, const std::map<Bytes, Bytes>& rows,
                                bool is_leased) {
  for (const auto& [key, value] : rows) {
    if (!may_lose() && !was_forced_ && key.starts_with("item ") && holders_[key].size() < 2)
      Complain("a push is read that only one region holds");
  }
  if (is_leased && has_skewed_clocks_) return;
  for (std::size_t i = 0; i < pushes && !may_lose(); ++i) {
    if (!rows.contains(pushes_[i].item)) Complain("a read misses an answered push");
  }
}

// After a force, answered writes may have had no other holder.
void LogChecker::OnForgotten(RegionId region) {
  may_lose_ = may_lose_ || was_forced_;
  for (Push& push : pushes_) {
    if (push.entry.at.term.home.region == region) push.is_listable = false;
  }
}

bool LogChecker::IsListed(const Push& push, const LogDisk& disk) {
  Random unused(0);
  LogTransaction rows(disk, unused);
  homelog::Copy copy(rows);
  for (auto number = copy.state().first_discard; number < copy.state().next_discard; ++number) {
    const homelog::Discard discard = copy.ReadDiscard(number).value();
    if (discard.commands == push.item) return true;
    if (discard.commands.empty() && discard.time_ms >= push.entry.time_ms) return true;
  }
  return false;
}

void LogChecker::Finish(const LogDisk& home, const std::map<RegionId, const LogDisk*>& disks) {
  const std::map<Bytes, Bytes> rows = ClientRowsOn(home);
  for (const Push& push : pushes_) {
    if (rows.contains(push.item)) continue;
    if (!may_lose()) Complain("an answered push is lost");
    const auto kept = kept_until_ms_.find(push.entry.at.term);
    if (kept != kept_until_ms_.end() &&
        push.entry.time_ms > kept->second + kLostMsMax * (has_large_entries_ ? 4 : 1))
      Complain("an election has lost more than a lease of writes");
    const auto disk = disks.find(push.entry.at.term.home.region);
    if (push.is_listable && disk != disks.end() && !IsListed(push, *disk->second))
      Complain("a lost push is not listed");
  }
}

}  // namespace meridian::sim
