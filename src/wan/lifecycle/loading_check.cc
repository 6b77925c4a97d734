#include "wan/lifecycle/loading_check.h"

#include <algorithm>

#include "api/loading.h"
#include "local/replica/incarnations.h"

namespace meridian::wan {
namespace {

// Nodes ask four times a second, and each of them would start the same comparison.
constexpr Duration kBetweenLoadingSteps = std::chrono::milliseconds(200);
constexpr Duration kSilentAfter = std::chrono::seconds(3);
constexpr Duration kRenewGoalAfter = std::chrono::seconds(5);
// A node with an intact disk waits so long for a region that is not heard at all.
constexpr Duration kSilentRegionIsGiven = std::chrono::seconds(5);
// It waits so long for nodes to report, here or in a region whose gateways are heard.
constexpr Duration kAbsentNodesAreGiven = std::chrono::seconds(10);
// Messages of at least this size show a backlog. No link queues more than so much of one ahead of
// an answer, or for longer.
constexpr std::size_t kBytesOfABacklogsMessage = std::size_t{16} * 1024;
constexpr std::size_t kQueuedBytesMax = 16 << 20;
constexpr Duration kQueuedForAtMost = std::chrono::minutes(2);
// A gateway that has just started offers nothing yet, so it is told again what is held here.
constexpr Duration kAskForRowsAgainAfter = std::chrono::seconds(2);

}  // namespace

bool LoadingCheck::IsLoading(Moment now) const {
  return std::ranges::any_of(askers_, [&](const auto& asker) {
    return now.monotonic - asker.second.asked_at < kSilentAfter;
  });
}

void LoadingCheck::HeardRows(Moment now, RegionId from, std::size_t bytes) {
  const auto found = goals_.find(from);
  if (found == goals_.end() || bytes < kBytesOfABacklogsMessage) return;
  Goal& goal = found->second;
  const Instant asked_at = std::max(began_, goal.ask_at);
  if (now.monotonic < asked_at || now.monotonic >= asked_at + kQueuedForAtMost) return;
  goal.backlog_bytes += bytes;
  if (goal.backlog_bytes <= kQueuedBytesMax) goal.backlog_at = now.monotonic;
}

void LoadingCheck::OnQuestion(Moment now, ProcessId from, Protocol speaks,
                              const local::LoadingQuestion& question) {
  if (!question.is_loading) {
    askers_.erase(from);
    return;
  }
  const auto [entry, is_first] = askers_.try_emplace(from);
  Asker& asker = entry->second;
  if (is_first || asker.nonce != question.nonce) {
    asker = {question.nonce, now.monotonic};
    Restart(now);
  }
  first_asked_at_ = std::min(first_asked_at_, now.monotonic);
  asker.asked_at = now.monotonic;
  asker.is_returning = question.details.is_returning;
  if (!asker.is_cleared && now.monotonic >= next_step_) Step(now);
  local::LoadingAnswer answer = asker.is_cleared ? local::LoadingAnswer{0, true} : state_;
  answer.nonce = question.nonce;
  answer.clock_ms = EpochMilliseconds(now.wall);
  answer.details.has_given_up = asker.is_returning && has_given_up_;
  if (Supports(NewestFormatOf(speaks), Capability::kLoadingOnReturn))
    answer.details.incarnation = asker.incarnation;
  turn_.Send(from, local::Pack(answer));
}

void LoadingCheck::Restart(Moment now) {
  began_ = next_step_ = progressed_at_ = now.monotonic;
  has_given_up_ = false;
  epoch_ = ring_.topology().epoch;
  goals_.clear();
}

void LoadingCheck::Step(Moment now) {
  if (epoch_ != ring_.topology().epoch) Restart(now);
  next_step_ = now.monotonic + kBetweenLoadingSteps;
  const std::uint64_t missing_before = std::exchange(state_, {}).missing;
  Dots wanted;
  for (const RegionId region : api::RegionsAwaitedBy(ring_)) {
    const auto [entry, is_first] = goals_.try_emplace(region);
    Goal& goal = entry->second;
    if (is_first) goal.id = ++last_id_;
    if (now.monotonic >= goal.ask_at) Ask(now, region, goal);
    if (!goal.dots) {
      state_.silent.push_back(region);
      continue;
    }
    for (const auto& [key, dots] : *goal.dots) wanted[key].Merge(dots);
  }
  const bool has_reports = replicas_.ready() && replicas_.ReportedSince() >= began_;
  if (has_reports) state_.missing = CountMissing(wanted);
  has_found_missing_ = missing_before == 0 && state_.missing != 0;
  if (!has_reports || state_.missing != 0 || !state_.silent.empty()) {
    return StepOfReturn(now, missing_before);
  }
  for (auto& [node, asker] : askers_) asker.is_cleared = true;
  goals_.clear();
}

void LoadingCheck::StepOfReturn(Moment now, std::uint64_t missing_before) {
  const auto returns = [](const auto& asker) { return asker.second.is_returning; };
  has_given_up_ = false;
  if (std::ranges::none_of(askers_, returns)) return;
  has_given_up_ = !LacksWhatCanCome(now);
  if (state_.missing == 0 || state_.missing != missing_before) progressed_at_ = now.monotonic;
  if (now.monotonic - progressed_at_ < kAskForRowsAgainAfter) return;
  progressed_at_ = now.monotonic;
  has_found_missing_ = true;
}

bool LoadingCheck::IsSilent(Moment now, RegionId region) const {
  Instant heard_at = first_asked_at_;
  for (const auto& [gateway, at] : heard_at_) {
    if (gateway.region == region) heard_at = std::max(heard_at, at);
  }
  return now.monotonic - heard_at >= kSilentRegionIsGiven;
}

bool LoadingCheck::IsMute(Moment now, const Goal& goal) const {
  return now.monotonic >= kAbsentNodesAreGiven + std::max({began_, goal.ask_at, goal.backlog_at});
}

std::set<RegionId> LoadingCheck::StalledRegions(Moment now) const {
  std::set<RegionId> regions;
  for (const topology::Region& region : ring_.topology().regions) {
    if (region.id == ring_.self().region || IsSilent(now, region.id)) continue;
    const auto goal = goals_.find(region.id);
    const bool is_mute = goal != goals_.end() && IsMute(now, goal->second);
    if (is_mute || ring_.topology().LinkBetween(ring_.self().region, region.id).paused)
      regions.insert(region.id);
  }
  return regions;
}

bool LoadingCheck::HasQuorumFor(crdt::PartitionKey key, const crdt::SeenVector& dots) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  if (list == nullptr) return false;
  const auto holders = static_cast<std::size_t>(std::ranges::count_if(
      list->Primaries(), [&](NodeId node) { return replicas_.Offers(node, key, dots); }));
  return holders + replicas_.Lacking(key, dots).size() > list->primaries / 2;
}

// The others pass on the writes of a silent region, but not those of one that this gateway hears.
bool LoadingCheck::LacksWhatCanCome(Moment now) const {
  const std::set<RegionId> stalled = StalledRegions(now);
  const auto can_come = [&](Actor actor) { return !stalled.contains(actor.region()); };
  const bool awaits_nodes = now.monotonic - began_ < kAbsentNodesAreGiven;
  for (const auto& [region, goal] : goals_) {
    if (stalled.contains(region) || IsSilent(now, region)) continue;
    if (!goal.dots || (awaits_nodes && replicas_.ReportedSince() < began_)) return true;
    for (const auto& [key, dots] : *goal.dots) {
      if (!std::ranges::binary_search(replicas_.partitions(), key) ||
          ring_.IsJoining(key.placement)) {
        continue;
      }
      const crdt::SeenVector lacking = dots.Only(can_come).Without(replicas_.LiveHeld(key));
      if (!lacking.empty() && (awaits_nodes || HasQuorumFor(key, lacking))) return true;
    }
  }
  return false;
}

void LoadingCheck::Ask(Moment now, RegionId region, const Goal& goal) {
  for (const auto& [gateway, heard_at] : heard_at_) {
    if (gateway.region == region && now.monotonic - heard_at <= kSilentAfter)
      turn_.Send(gateway, Pack(AcknowledgedRequest{goal.id}));
  }
}

void LoadingCheck::OnAnswer(Moment now, RegionId from, const AcknowledgedAnswer& answer) {
  const auto goal = goals_.find(from);
  if (goal == goals_.end() || goal->second.id != answer.id || answer.epoch != epoch_.value) return;
  Take(now, goal->second, answer.partitions);
}

void LoadingCheck::Take(Moment now, Goal& goal,
                        const std::vector<crdt::PartitionSeen>& partitions) {
  Dots told;
  for (const crdt::PartitionSeen& one : partitions) {
    for (auto& [node, asker] : askers_)
      asker.incarnation = std::max(asker.incarnation, local::HighestIncarnationIn(one.seen, node));
    told[one.key] = goal.dots ? one.seen.Common((*goal.dots)[one.key]) : one.seen;
  }
  goal = {++last_id_, now.monotonic + kRenewGoalAfter, std::move(told)};
  next_step_ = now.monotonic;
}

std::uint64_t LoadingCheck::CountMissing(const Dots& wanted) const {
  std::uint64_t missing = 0;
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    const auto dots = wanted.find(key);
    if (dots != wanted.end()) missing += dots->second.Without(replicas_.LiveHeld(key)).Count();
  }
  return missing;
}

}  // namespace meridian::wan
