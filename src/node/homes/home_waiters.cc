#include "node/homes/home_waiters.h"

#include <algorithm>

#include "api/home_program.h"

namespace meridian::node {
namespace {

constexpr std::uint64_t kWaitedMsMax = std::uint64_t{1} << 40;
constexpr Duration kWaiterHeldFor = std::chrono::milliseconds(api::kHomeHoldMs);
constexpr Duration kRenewalAwaitedFor = std::chrono::seconds(2);
constexpr std::uint64_t kProbeLastsSeconds = 60;
// A probe comes here up to so long after it has run, because it waits for the standbys.
constexpr Duration kProbeArrivesWithin = std::chrono::seconds(3);

}  // namespace

// A mover may wake another, and then its own waker waits for that one too.
std::optional<api::ClientAnswer> HomeWaiters::OnDecided(Instant now, std::uint64_t id,
                                                        api::ClientAnswer answer,
                                                        const types::HomeEffects& effects) {
  if (effects.renewed) return Renew(now, id, *effects.renewed, std::move(answer));
  moved_from_.reset();
  for (const types::HomeEffects::Ready& ready : effects.ready) OnReady(now, ready);
  bool is_move = false;
  std::erase_if(wakers_, [&](Waker& waker) {
    const auto takes_from_key = [&](const types::HomeEffects::Ready& ready) {
      return ready.wakes == 0 && ready.space == waker.key.first && ready.key == waker.key.second;
    };
    if (std::ranges::none_of(effects.ready, takes_from_key)) return false;
    is_move = true;
    moved_from_ ? void(waker.key = *moved_from_) : ended_.push_back(std::move(waker.request));
    return !moved_from_;
  });
  if (effects.wait) {
    Add(now, id, effects.space, *effects.wait, std::move(answer));
  } else if (moved_from_ && !is_move) {
    wakers_.push_back({{id, std::move(answer), {}}, *moved_from_, now + kMoveAwaitedFor});
  } else {
    return answer;
  }
  return std::nullopt;
}

bool HomeWaiters::MayHold(const types::HomeEffects& effects) const {
  for (const types::HomeEffects::Ready& ready : effects.ready) {
    const auto line = lines_.empty() ? lines_.end() : lines_.find({ready.space, ready.key});
    if (line == lines_.end()) continue;
    for (const auto& [group, places] : line->second.groups) {
      std::uint64_t left = ready.wakes;
      for (auto place = places.begin(); place != places.end() && left != 0; ++place, --left) {
        if (waiters_.at(place->second).wait.mover == home_) return true;
      }
    }
  }
  return false;
}

void HomeWaiters::Add(Instant now, std::uint64_t id, NamespaceId space,
                      types::HomeEffects::Wait wait, api::ClientAnswer answer) {
  const Instant since = now - std::chrono::milliseconds(std::min(wait.waited_ms, kWaitedMsMax));
  for (const Bytes& key : wait.keys) {
    Line& line = lines_[{space, key}];
    line.groups[wait.group].emplace(since, id);
    line.is_uncounted |= std::exchange(line.elements, 0) != 0;
  }
  Waiter waiter{space, std::move(wait), since, std::move(answer), now, id};
  Hold(now, id, waiters_.emplace(id, std::move(waiter)).first->second);
}

// Renewed holds end together, so that their next renewals share a turn and a barrier.
void HomeWaiters::Hold(Instant now, std::uint64_t id, Waiter& waiter) {
  const Duration early =
      waiter.request == id ? Duration{} : now.time_since_epoch() % kWaiterHeldFor;
  const std::chrono::milliseconds left(std::min(waiter.wait.left_ms, kWaitedMsMax));
  waiter.until = std::min<Instant>(now + kWaiterHeldFor - early, waiter.probed_at + left);
  holds_.Arm(waiter.until, id);
}

void HomeWaiters::EndHold(Instant now, std::uint64_t id) {
  const auto at = waiters_.find(id);
  if (at == waiters_.end() || now < at->second.until) return;
  Waiter& waiter = at->second;
  const auto age_ms = static_cast<std::uint64_t>(Milliseconds(now - waiter.probed_at));
  const std::uint64_t lasts_ms = (kProbeLastsSeconds + id % kProbeLastsSeconds) * 1000;
  if (!waiter.request || !waiter.wait.name || age_ms >= std::min(waiter.wait.left_ms, lasts_ms) ||
      !resting_.emplace(*waiter.wait.name, id).second) {
    return Release(id, false);
  }
  ended_.push_back({*waiter.request, waiter.answer, {}});
  waiter.request.reset();
  holds_.Arm(waiter.until = now + kRenewalAwaitedFor, id);
}

std::optional<api::ClientAnswer> HomeWaiters::Renew(Instant now, std::uint64_t request,
                                                    const types::HomeEffects::ProbeName& name,
                                                    api::ClientAnswer refusal) {
  const auto resting = resting_.find(name);
  if (resting == resting_.end()) return refusal;
  const std::uint64_t id = resting->second;
  Waiter& waiter = waiters_.at(id);
  if (waiter.probed_at < trusted_from_) {
    Release(id, false);
    return refusal;
  }
  resting_.erase(resting);
  waiter.request = request;
  Hold(now, id, waiter);
  return std::nullopt;
}

void HomeWaiters::Distrust(Instant now) {
  trusted_from_ = now + kProbeArrivesWithin;
}

void HomeWaiters::OnReady(Instant now, const types::HomeEffects::Ready& ready) {
  if (lines_.empty()) return;
  const Key key(ready.space, ready.key);
  const auto line = lines_.find(key);
  if (line == lines_.end()) return;
  line->second.elements = ready.elements;
  line->second.is_uncounted |= ready.wakes != 0 && ready.elements == 0;
  Wake(now, key, ready.wakes);
}

void HomeWaiters::Wake(Instant now, const Key& key, std::uint64_t of_each_group) {
  Line& line = lines_.at(key);
  if ((line.elements != 0 || line.is_uncounted) && line.wake_again_at == kNever) {
    line.wake_again_at = now + kWakeAgainAfter;
    looks_.emplace_back(line.wake_again_at, key);
  }
  if (of_each_group == 0) return;
  std::vector<std::uint64_t> woken;
  for (const auto& [group, places] : line.groups) {
    std::uint64_t left = group ? of_each_group : places.size();
    for (auto place = places.begin(); place != places.end() && left != 0; ++place) {
      woken.push_back(place->second);
      if (waiters_.at(place->second).request) --left;  // The client of any other may be gone.
    }
  }
  for (const std::uint64_t id : woken) {
    const Waiter& waiter = waiters_.at(id);
    const RegionId mover = waiter.request ? waiter.wait.mover : RegionId{};
    if (mover != RegionId{} && mover == home_) moved_from_ = key;
    Release(id, true);
  }
}

void HomeWaiters::LookAgain(Instant now, const Key& key, Line& line) {
  line.wake_again_at = kNever;
  std::vector<std::uint64_t> unsure;
  if (std::exchange(line.is_uncounted, false)) {
    for (const auto& [group, places] : line.groups) {
      for (const Place& place : places) unsure.push_back(place.second);
    }
  }
  Wake(now, key, line.elements);
  for (const std::uint64_t id : unsure) {
    const auto at = waiters_.find(id);
    if (at != waiters_.end())
      at->second.request ? at->second.wait.name.reset() : Release(id, false);
  }
}

void HomeWaiters::Release(std::uint64_t id, bool is_woken) {
  auto node = waiters_.extract(id);
  if (node.empty()) return;
  Waiter& waiter = node.mapped();
  for (const Bytes& key : waiter.wait.keys) {
    const auto line = lines_.find({waiter.space, key});
    if (line == lines_.end()) continue;  // It has named the key twice.
    auto& groups = line->second.groups;
    std::set<Place>& places = groups[waiter.wait.group];
    places.erase({waiter.since, id});
    if (places.empty()) groups.erase(waiter.wait.group);
    if (groups.empty()) lines_.erase(line);
  }
  if (!waiter.request) return void(resting_.erase(waiter.wait.name.value()));
  if (is_woken) api::MarkWoken(waiter.answer);
  ended_.push_back({*waiter.request, std::move(waiter.answer), {}});
}

void HomeWaiters::ReleaseAll() {
  while (!waiters_.empty()) Release(waiters_.begin()->first, false);
}

void HomeWaiters::Tick(Instant now) {
  for (; !wakers_.empty() && wakers_.front().until <= now; wakers_.pop_front()) {
    ended_.push_back(std::move(wakers_.front().request));
  }
  for (const std::uint64_t id : holds_.DueBy(now)) EndHold(now, id);
  while (!looks_.empty() && looks_.front().first <= now) {
    const auto [at, key] = std::move(looks_.front());
    looks_.pop_front();
    const auto line = lines_.find(key);
    if (line != lines_.end() && line->second.wake_again_at == at) LookAgain(now, key, line->second);
  }
}

Instant HomeWaiters::NextDeadline() const {
  return std::min({holds_.Next(), looks_.empty() ? kNever : looks_.front().first,
                   wakers_.empty() ? kNever : wakers_.front().until});
}

}  // namespace meridian::node
