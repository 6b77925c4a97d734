#include "wan/lifecycle/region_life.h"

#include <algorithm>

#include "local/messages/view_messages.h"

namespace meridian::wan {
namespace {

// After which no write of an earlier epoch is under way any more.
constexpr Duration kEpochIsOld = std::chrono::seconds(5);
// After which a region that says nothing is down or cut off: who returns does not wait for it.
constexpr Duration kOthersSpeakWithin = std::chrono::seconds(20);
// A third of the age that a mutation has, by default, before it is part of a stable cut.
constexpr Duration kHoldingsRecentFor = std::chrono::seconds(10);

// An older answer does not show that a region may leave.
constexpr Duration kAnswerLastsFor = std::chrono::seconds(5);
// Writes that were admitted before the region began to leave have been minted by then.
constexpr Duration kWritesEndWithin = std::chrono::seconds(1);

bool AsksOnce(RegionPhase phase) {
  return phase == RegionPhase::kJoining || phase == RegionPhase::kReturning ||
         phase == RegionPhase::kAway;
}

}  // namespace

const char* NameOf(RegionPhase phase) {
  constexpr const char* kNames[] = {"ready",    "returning", "joining", "leaving",
                                    "rescuing", "removed",   "away"};
  return kNames[static_cast<std::size_t>(phase)];
}

RegionPhase RegionLife::PhaseNow() const {
  if (ring_.removed() != Epoch{}) return rescues_ ? RegionPhase::kRescuing : RegionPhase::kRemoved;
  if (ring_.IsJoining()) return RegionPhase::kJoining;
  if (ring_.region().state == topology::RegionState::kLeaving) return RegionPhase::kLeaving;
  if (ring_.topology().IsAway(ring_.self().region)) return RegionPhase::kAway;
  return has_returned_ ? RegionPhase::kReady : RegionPhase::kReturning;
}

// Regions that hold a placement of this one; who joins needs those only that have what it lacks.
std::vector<RegionId> RegionLife::Others() const {
  std::vector<RegionId> others;
  const RegionId self = ring_.self().region;
  for (const topology::Region& region : ring_.topology().regions) {
    const bool shares =
        std::ranges::any_of(ring_.topology().placements, [&](const topology::Placement& placement) {
          return placement.IsSharedWith(region.id) && placement.IsSharedWith(self) &&
                 (figures_.phase != RegionPhase::kJoining || ring_.IsJoining(placement.id));
        });
    // Two regions that are away do not wait for each other: one of them may be dead.
    if (figures_.phase == RegionPhase::kAway && ring_.topology().IsAway(region.id)) continue;
    if (region.id != self && shares) others.push_back(region.id);
  }
  return others;
}

HoldingsAnswer RegionLife::Holdings(RegionId asker) const {
  HoldingsAnswer answer{ring_.topology().epoch.value, ring_.IsJoining(), {}};
  const bool was_removed = ring_.topology().IsRemoved(asker);
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    const auto& holders = ring_.topology().FindPlacement(key.placement)->replicas;
    if (!was_removed && !holders.contains(asker)) continue;
    crdt::SeenVector held = replicas_.Held(key);
    if (!held.empty()) answer.partitions.push_back({key, std::move(held)});
  }
  return answer;
}

void RegionLife::OnHoldings(Moment now, RegionId from, const HoldingsAnswer& answer,
                            Duration under_way) {
  if (answer.epoch < ring_.topology().epoch.value) return;
  Told& told = told_.try_emplace(from, Told{now.monotonic, false, false, {}, {}}).first->second;
  told.is_joining = answer.is_joining;
  told.last = now.monotonic;
  told.round_trip = now.monotonic - asked_at_[from];
  if (told.counts && AsksOnce(figures_.phase)) return;
  const bool joins = figures_.phase == RegionPhase::kJoining;
  told.under_way = under_way;
  told.counts = !joins || answer.is_joining || now.monotonic - told.first >= kEpochIsOld;
  // Who joins as well is no source of anything.
  if (told.counts && !(joins && answer.is_joining)) told.held = answer.partitions;
}

std::optional<Duration> RegionLife::RoundTripToSource(RegionId region) const {
  const auto told = told_.find(region);
  if (told == told_.end() || told->second.is_joining) return std::nullopt;
  return told->second.round_trip;
}

void RegionLife::FollowView() {
  told_.clear();
  began_.reset();
}

void RegionLife::OnDown() {
  if (figures_.phase != RegionPhase::kReady && figures_.phase != RegionPhase::kReturning) return;
  has_returned_ = false;
  started_.reset();
  FollowView();
}

void RegionLife::Beat(Moment now, const Ask& ask, const Prove& prove) {
  if (!replicas_.ready()) return;
  if (!started_) started_ = now.monotonic;
  if (PhaseNow() != figures_.phase) {
    gives_since_.reset();
    goals_.clear();
  }
  figures_ = {PhaseNow(), {}, 0, 0, {}};
  if (figures_.phase != RegionPhase::kReady && figures_.phase != RegionPhase::kRemoved) {
    AskOthers(now, ask);
    Measure(now);
  }
  has_caught_up_ = figures_.phase == RegionPhase::kAway && figures_.IsDone() && EndRound(now);
  TellNodes(prove);
}

void RegionLife::AskOthers(Moment now, const Ask& ask) {
  const bool returns = figures_.phase == RegionPhase::kReturning;
  const bool gives_up = returns && now.monotonic - *started_ >= kOthersSpeakWithin;
  const HoldingsRequest question{figures_.phase == RegionPhase::kJoining};
  for (const RegionId other : Others()) {
    // What a region told must not be waited for once that region has died.
    const auto told = told_.find(other);
    const bool expires = gives_up || !AsksOnce(figures_.phase);
    const bool is_recent =
        told != told_.end() && now.monotonic - told->second.last <= kAnswerLastsFor;
    const bool has_told = told != told_.end() && told->second.counts && (is_recent || !expires);
    if (has_told && !returns && AsksOnce(figures_.phase)) continue;
    asked_at_[other] = now.monotonic;
    const bool may_speak = ask(other, question);
    if (has_told) continue;
    if (expires && !may_speak) told_.erase(other);
    const bool is_spared = gives_up || (returns && ring_.topology().IsAway(other));
    if (may_speak || !is_spared) figures_.awaited.push_back(other);
  }
  if (returns && figures_.awaited.empty()) AwaitAnyOther();
}

// Regions that are away or joining have nothing that a returning one could rely on.
void RegionLife::AwaitAnyOther() {
  std::vector<RegionId> silent;
  for (const RegionId other : Others()) {
    if (ring_.topology().IsAway(other)) continue;
    const auto told = told_.find(other);
    if (told == told_.end()) {
      silent.push_back(other);
    } else if (!told->second.is_joining) {
      return;
    }
  }
  figures_.awaited = std::move(silent);
}

// The others' later writes are no part of the goal, so it is reached under load.
void RegionLife::FixGoals(Moment now) {
  if (!gives_since_) gives_since_ = now.monotonic;
  bool is_known = true;
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    const std::optional<Instant> until = replicas_.AcknowledgedUntil(key);
    if (!until || *until < *gives_since_ + kWritesEndWithin ||
        now.monotonic - *until > kAnswerLastsFor) {
      is_known = false;
    } else if (!goals_.contains(key)) {
      goals_[key] = replicas_.LiveUnion(key);
    }
  }
  if (!is_known) figures_.awaited.push_back(ring_.self().region);
}

void RegionLife::Measure(Moment now) {
  if (AsksOnce(figures_.phase)) {
    CompareHere();
  } else {
    FixGoals(now);
    for (const auto& [region, told] : told_) CompareThere(region, told.held);
  }
  if (figures_.awaited.empty()) EstimateLeft(now);
}

// What any of them holds and this region does not.
void RegionLife::CompareHere() {
  std::map<crdt::PartitionKey, crdt::SeenVector> theirs;
  for (const auto& [region, told] : told_) {
    for (const crdt::PartitionSeen& one : told.held) theirs[one.key].Merge(one.seen);
  }
  for (const auto& [key, seen] : theirs) {
    if (figures_.phase == RegionPhase::kJoining && !ring_.IsJoining(key.placement)) continue;
    figures_.mutations += seen.Count();
    figures_.missing += seen.Without(replicas_.Held(key)).Count();
  }
}

// What that region lacks of the goal, and of the writes that no remaining region has minted.
void RegionLife::CompareThere(RegionId region, const std::vector<crdt::PartitionSeen>& held) {
  std::map<crdt::PartitionKey, const crdt::SeenVector*> theirs;
  for (const crdt::PartitionSeen& one : held) theirs[one.key] = &one.seen;
  const std::vector<RegionId> others = Others();
  const auto is_orphan = [&](Actor actor) {
    return std::ranges::count(others, actor.region()) == 0;
  };
  for (const crdt::PartitionKey key : replicas_.partitions()) {
    if (!ring_.topology().FindPlacement(key.placement)->replicas.contains(region)) continue;
    crdt::SeenVector ours = replicas_.Union(key).Only(is_orphan);
    if (const auto goal = goals_.find(key); goal != goals_.end()) ours.Merge(goal->second);
    const auto there = theirs.find(key);
    figures_.mutations += ours.Count();
    figures_.missing += there == theirs.end() ? ours.Count() : ours.Without(*there->second).Count();
  }
}

void RegionLife::EstimateLeft(Moment now) {
  if (!began_) began_ = {now.monotonic, figures_.missing};
  const auto [since, missing] = *began_;
  if (figures_.missing >= missing || now.monotonic <= since) return;
  const double rate = static_cast<double>(missing - figures_.missing) /
                      static_cast<double>((now.monotonic - since).count());
  figures_.left =
      Duration(static_cast<Duration::rep>(static_cast<double>(figures_.missing) / rate));
}

// Once every node holds what the others told, they are asked anew. True when that took so little
// time that they cannot have collected anything newer.
bool RegionLife::EndRound(Moment now) {
  bool is_recent = true;
  for (const auto& [region, told] : told_) {
    const auto all_hold = [&](const auto& one) { return replicas_.IsHeldByAll(one.key, one.seen); };
    if (!std::ranges::all_of(told.held, all_hold)) return false;
    is_recent = is_recent && now.monotonic - told.first + told.under_way <= kHoldingsRecentFor;
  }
  FollowView();
  return is_recent;
}

void RegionLife::TellNodes(const Prove& prove) {
  if (figures_.phase == RegionPhase::kReturning && figures_.IsDone()) has_returned_ = true;
  const bool has_joined = figures_.phase == RegionPhase::kJoining && figures_.IsDone() && prove();
  returned_ = {has_returned_ || has_joined, figures_.missing};
  if (!has_joined) return;
  for (const NodeId node : ring_.Nodes()) {
    turn_.Send(ring_.Process(node), local::Pack(local::AllHeld{ring_.view()}));
  }
}

}  // namespace meridian::wan
