#include "wan/lifecycle/loading_check.h"

#include <algorithm>

#include "api/loading.h"

namespace meridian::wan {
namespace {

// Nodes ask four times a second, and each of them would start the same comparison.
constexpr Duration kBetweenLoadingSteps = std::chrono::milliseconds(200);
constexpr Duration kSilentAfter = std::chrono::seconds(3);
constexpr Duration kRenewGoalAfter = std::chrono::seconds(5);
// By then release 0.3 has had two reports of its nodes. Its answers are large, and come at once.
constexpr Duration kHoldingsSettleIn = std::chrono::seconds(1);

}  // namespace

bool LoadingCheck::IsLoading(Moment now) const {
  return std::ranges::any_of(askers_, [&](const auto& asker) {
    return now.monotonic - asker.second.asked_at < kSilentAfter;
  });
}

void LoadingCheck::OnQuestion(Moment now, ProcessId from, const local::LoadingQuestion& question) {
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
  asker.asked_at = now.monotonic;
  if (!asker.is_cleared && now.monotonic >= next_step_) Step(now);
  local::LoadingAnswer answer = asker.is_cleared ? local::LoadingAnswer{0, true} : state_;
  answer.nonce = question.nonce;
  answer.clock_ms = EpochMilliseconds(now.wall);
  turn_.Send(from, local::Pack(answer));
}

void LoadingCheck::Restart(Moment now) {
  began_ = next_step_ = now.monotonic;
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
  if (!replicas_.ready() || replicas_.ReportedSince() < began_) return;
  state_.missing = CountMissing(wanted);
  has_found_missing_ = missing_before == 0 && state_.missing != 0;
  if (state_.missing != 0 || !state_.silent.empty()) return;
  for (auto& [node, asker] : askers_) asker.is_cleared = true;
  goals_.clear();
}

void LoadingCheck::Ask(Moment now, RegionId region, Goal& goal) {
  for (const auto& [process, gateway] : gateways_) {
    if (process.region != region || now.monotonic - gateway.heard_at > kSilentAfter) continue;
    if (gateway.can_be_asked) {
      turn_.Send(process, Pack(AcknowledgedRequest{goal.id}));
    } else {
      turn_.Send(process, Pack(HoldingsRequest{ring_.IsJoining()}));
      goal.ask_at = now.monotonic + kHoldingsSettleIn;
    }
  }
}

void LoadingCheck::OnAnswer(Moment now, RegionId from, const AcknowledgedAnswer& answer) {
  const auto goal = goals_.find(from);
  if (goal == goals_.end() || goal->second.id != answer.id || answer.epoch != epoch_.value) return;
  Take(now, goal->second, answer.partitions);
}

void LoadingCheck::OnHoldings(Moment now, ProcessId from, const HoldingsAnswer& answer) {
  const auto goal = goals_.find(from.region);
  if (goal == goals_.end() || gateways_[from].can_be_asked || answer.epoch != epoch_.value) return;
  if (now.monotonic - began_ >= kHoldingsSettleIn) Take(now, goal->second, answer.partitions);
}

void LoadingCheck::Take(Moment now, Goal& goal,
                        const std::vector<crdt::PartitionSeen>& partitions) {
  Dots told;
  for (const crdt::PartitionSeen& one : partitions) {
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
