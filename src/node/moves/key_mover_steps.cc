// The part of KeyMover that runs the steps of a term, one at a time.

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/check.h"
#include "node/moves/key_mover.h"
#include "topology/key_moves.h"

namespace meridian::node {
namespace {

constexpr std::size_t kKeysCopiedAtOnce = 512;
constexpr std::size_t kKeysLookedAtForAJob = 4096;
constexpr std::size_t kChangedKeysMax = 100'000;
constexpr Duration kBetweenMoveRounds = std::chrono::milliseconds(10);
constexpr Duration kBetweenRehearsals = std::chrono::milliseconds(200);
// Nodes keep their changed keys in memory, so a long copy takes them over this often.
constexpr Duration kBetweenCollections = std::chrono::seconds(1);
constexpr Duration kAfterFailedJob = std::chrono::seconds(1);
constexpr Duration kAfterFailedJobMax = std::chrono::seconds(60);
// A hold begins only after a rehearsal that would have left it half of its time.
constexpr Duration kRehearsalMax = std::chrono::milliseconds(700);
constexpr int kRoundTripsOfARehearsal = 10;
// A lost seen vector never arrives, so a drain takes a new goal after this.
constexpr Duration kDrainMax = std::chrono::seconds(20);
// A nearest read at a standby is at most this stale, and must not miss all the copies.
constexpr Duration kStandbysCatchUp = std::chrono::seconds(5);

// Returns the source and the target of a key, or two zeros if it does not move.
std::pair<NamespaceId, NamespaceId> WayOfChangedKey(const topology::Ring& ring,
                                                    const local::ChangedKey& one) {
  const topology::KeyRouting::Databases& databases = ring.routing().databases();
  const auto found = databases.find(one.database);
  if (found == databases.end() || !found->second->IsMoving(one.key)) return {};
  return {found->second->ServerOf(one.key), found->second->coming.value().Find(one.key)};
}

// A job has the first of the changed keys, and further ones that go the same way.
std::vector<local::ChangedKey> KeysOfNextJob(const topology::Ring& ring,
                                             const std::set<local::ChangedKey>& changed) {
  const auto way = WayOfChangedKey(ring, *changed.begin());
  std::vector<local::ChangedKey> keys;
  for (const local::ChangedKey& one : changed | std::views::take(kKeysLookedAtForAJob)) {
    if (keys.size() < kKeysCopiedAtOnce && WayOfChangedKey(ring, one) == way) keys.push_back(one);
  }
  return keys;
}

}  // namespace

std::set<NamespaceId> KeyMover::Spaces(bool of_sources) const {
  std::set<NamespaceId> spaces;
  for (const topology::MovedKeys& keys : MovedKeysOf(ring_.topology()))
    spaces.insert(of_sources ? keys.from : keys.to);
  return spaces;
}

std::vector<PlacementId> KeyMover::MergedPlacements(bool of_sources) const {
  std::set<PlacementId> placements;
  for (const NamespaceId id : Spaces(of_sources)) {
    const topology::Namespace& space = *ring_.topology().FindNamespace(id);
    if (ring_.topology().HomeOf(space) == nullptr) placements.insert(space.placement);
  }
  return {placements.begin(), placements.end()};
}

void KeyMover::Advance(Moment now) {
  while (!steps_.empty()) {
    if (!is_step_running_) {
      if (now.monotonic < wake_at_ && wake_at_ != kNever) return;
      wake_at_ = kNever;
      is_step_running_ = true;
      BeginStep(now);
    } else if (steps_.front() <= Step::kDrain && steps_.front() != Step::kAwaitPops) {
      wake_at_ = kNever;
      if (!poll_.IsComplete()) return;
      EndRound(now);
    } else {
      wake_at_ = kNever;
      std::optional<MoveClient::Outcome> outcome = client_.TakeOutcome();
      if (!outcome) return;
      EndJob(now, *std::move(outcome));
    }
  }
}

void KeyMover::EndStep(Moment now) {
  steps_.pop_front();
  is_step_running_ = false;
  step_began_ = now.monotonic;
}

void KeyMover::BeginStep(Moment now) {
  using enum Step;
  switch (const Step step = steps_.front()) {
    case kConfirm: drained_.clear(); [[fallthrough]];
    case kDrain: return poll_.Begin(now, term_, drained_);
    case kMarkSources:
    case kMarkTargets:
      drained_ = MergedPlacements(step == kMarkSources);
      poll_.ClearGoal();
      return drained_.empty() ? EndStep(now) : poll_.Begin(now, term_, drained_);
    case kAwaitPops:
    case kPurge:
    case kCopyAll: return BeginPage(now);
    case kCopyChanged: return CopyChanged(now);
    case kRehearse:
      EndStep(now);
      rehearsal_began_ = now.monotonic;
      return Prepend({kMarkSources, kDrain, kCopyChanged, kMarkTargets, kDrain, kJudge});
    case kJudge: return Judge(now);
    case kCommit:
      MERIDIAN_CHECK(stage_ == Stage::kHolding && is_tracking_ && copied_ == Copied::kAll);
      MERIDIAN_CHECK(!client_.HasUnknownWrite() && poll_.HasGoal() && !poll_.HasMoreKeys());
      MERIDIAN_CHECK(deferred_.empty());
      if (changed_.empty()) return Wish(now, Stage::kErasing);
      is_step_running_ = false;
      return Prepend({kCopyChanged, kMarkTargets, kDrain});
    case kEnd:
      wish_ = WithMoveEnded(ring_.topology());
      wake_at_ = now.monotonic;
      return steps_.clear();
  }
}

void KeyMover::EndRound(Moment now) {
  const Step step = steps_.front();
  polled_at_ = now.monotonic;
  if (step == Step::kConfirm) is_tracking_ = stage_ != Stage::kErasing;
  if (step == Step::kMarkSources || step == Step::kMarkTargets) poll_.SetGoal();
  if (step != Step::kDrain || (poll_.HasGoal() && !poll_.HasMoreKeys())) return EndStep(now);
  const Duration waited = now.monotonic - step_began_;
  if (waited > kDrainMax) return PlanSteps();
  is_step_running_ = false;
  wake_at_ = now.monotonic + std::max(kBetweenMoveRounds, waited / 10);
  // What is copied in the middle of a drain is drained again by the rehearsal or the commit.
  const bool may_copy = stage_ == Stage::kCopying && copied_ != Copied::kNothing;
  if (!may_copy || changed_.size() + deferred_.size() <= kChangedKeysMax) return;
  changed_.merge(std::exchange(deferred_, {}));
  Prepend({Step::kCopyChanged});
}

void KeyMover::BeginPage(Moment now) {
  const Step step = steps_.front();
  Walk& walk = step == Step::kAwaitPops ? pops_ : walk_;
  std::set<NamespaceId> spaces = Spaces(step != Step::kPurge || stage_ == Stage::kErasing);
  if (step == Step::kAwaitPops) {
    const topology::Topology& topology = ring_.topology();
    std::erase_if(spaces, [&](NamespaceId id) {
      return topology.HomeOf(*topology.FindNamespace(id)) == nullptr;
    });
  }
  const auto space = walk.is_past ? spaces.upper_bound(walk.space) : spaces.lower_bound(walk.space);
  if (space == spaces.end()) {
    walk = {};
    return EndWalk(now);
  }
  if (*space != walk.space) walk = {*space};
  step == Step::kAwaitPops ? client_.ListOwed(now, walk.space, walk.cursor)
                           : client_.List(now, walk.space, walk.cursor);
}

void KeyMover::EndWalk(Moment now) {
  const topology::Topology& topology = ring_.topology();
  if (steps_.front() == Step::kPurge && stage_ == Stage::kCopying) copied_ = Copied::kSome;
  if (steps_.front() == Step::kCopyAll) {
    copied_ = Copied::kAll;
    changed_.merge(std::exchange(deferred_, {}));
    for (const NamespaceId id : Spaces(false)) {
      if (topology.FindPlacement(topology.FindNamespace(id)->placement)->HasLog())
        holds_from_ = std::max(holds_from_, now.monotonic + kStandbysCatchUp);
    }
  }
  EndStep(now);
}

void KeyMover::EndJob(Moment now, MoveClient::Outcome outcome) {
  is_step_running_ = false;
  if (!outcome.error.empty() || client_.HasUnknownWrite()) return FailJob(now, outcome);
  failure_.clear();
  if (copied_ != Copied::kAll) progressed_at_ = now.monotonic;
  if (steps_.front() != Step::kCopyChanged) return EndPage(now, std::move(outcome));
  // No report is taken during a job, so none of its keys has been noted again.
  for (const local::ChangedKey& one : copying_) keys_ += changed_.erase(one);
  bytes_ += outcome.bytes;
}

void KeyMover::EndPage(Moment now, MoveClient::Outcome page) {
  const Step step = steps_.front();
  Walk& walk = step == Step::kAwaitPops ? pops_ : walk_;
  const DatabaseRouting& routing = *ring_.routing().Of(walk.space);
  std::erase_if(page.keys, [&](const Bytes& key) {
    const bool is_served = routing.ServerOf(key) == walk.space;
    return step == Step::kPurge ? is_served : !is_served || !routing.IsMoving(key);
  });
  if (step == Step::kAwaitPops && !page.keys.empty()) {
    wake_at_ = now.monotonic + kBetweenMoveRounds;
    return;
  }
  if (step == Step::kPurge && !page.keys.empty()) {
    next_cursor_ = page.cursor;
    is_step_running_ = true;
    if (stage_ == Stage::kErasing) keys_ += page.keys.size();
    return client_.Erase(now, walk.space, std::move(page.keys));
  }
  walk.cursor = std::exchange(next_cursor_, std::nullopt).value_or(page.cursor);
  walk.is_past = walk.cursor == 0;
  for (Bytes& key : page.keys) changed_.insert({routing.number, std::move(key)});
  if (step == Step::kCopyAll) Prepend({Step::kCopyChanged});
  if (step == Step::kAwaitPops || now.monotonic - polled_at_ < kBetweenCollections) return;
  drained_.clear();
  step_began_ = now.monotonic;
  Prepend({Step::kDrain});
}

// A write of unknown outcome may land after the next copy of its key, unless a new term fences it.
void KeyMover::FailJob(Moment now, const MoveClient::Outcome& outcome) {
  next_cursor_.reset();
  const std::string why = outcome.error.empty() ? "a write has had no answer" : outcome.error;
  const std::string key = outcome.keys.empty() ? "" : " at key " + QuotedKey(outcome.keys.front());
  const std::string failure =
      why + (key.empty()
                 ? ""
                 : " (the log of " + ring_.topology().NameOf(ring_.self()) + " names the key)");
  if (std::exchange(failure_, failure) != failure)
    host_.log.Write(Severity::kWarning, "the move of keys fails" + key + ": " + why);
  if (stage_ == Stage::kHolding) return GiveHoldUp(now);
  const Duration pause =
      std::clamp((now.monotonic - progressed_at_) / 8, kAfterFailedJob, kAfterFailedJobMax);
  const bool needs_term = client_.HasUnknownWrite();
  needs_term ? Wish(now, stage_) : PlanSteps();
  wake_at_ = now.monotonic + pause;
}

void KeyMover::CopyChanged(Moment now) {
  while (!changed_.empty() && WayOfChangedKey(ring_, *changed_.begin()).first == NamespaceId{})
    changed_.erase(changed_.begin());
  if (changed_.empty()) return EndStep(now);
  const auto way = WayOfChangedKey(ring_, *changed_.begin());
  std::vector<Bytes> keys;
  copying_ = KeysOfNextJob(ring_, changed_);
  keys.reserve(copying_.size());
  for (const local::ChangedKey& one : copying_) keys.push_back(one.key);
  client_.Copy(now, way.first, way.second, std::move(keys));
}

void KeyMover::Judge(Moment now) {
  const bool is_quick = now.monotonic - rehearsal_began_ <=
                        kRehearsalMax + kRoundTripsOfARehearsal * poll_.round_trip();
  if (is_quick && now.monotonic >= holds_from_) return Wish(now, Stage::kHolding);
  EndStep(now);
  steps_.push_back(Step::kRehearse);
  if (is_quick) wake_at_ = now.monotonic + kBetweenRehearsals;
}

}  // namespace meridian::node
