#include "node/homes/home_waiters.h"

#include <algorithm>

#include "api/home_program.h"

namespace meridian::node {
namespace {

constexpr std::uint64_t kWaitedMsMax = std::uint64_t{1} << 40;

}  // namespace

// A mover may wake another, and then its own waker waits for that one too.
std::optional<api::ClientAnswer> HomeWaiters::OnDecided(Instant now, std::uint64_t id,
                                                        api::ClientAnswer answer,
                                                        const types::HomeEffects& effects) {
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

void HomeWaiters::Add(Instant now, std::uint64_t id, NamespaceId space,
                      types::HomeEffects::Wait wait, api::ClientAnswer answer) {
  const Instant since = now - std::chrono::milliseconds(std::min(wait.waited_ms, kWaitedMsMax));
  for (const Bytes& key : wait.keys) {
    Line& line = lines_[{space, key}];
    line.groups[wait.group].emplace(since, id);
    line.elements = 0;
  }
  holds_.Arm(now + std::chrono::milliseconds(wait.hold_ms), id);
  waiters_.emplace(id, Waiter{space, std::move(wait), since, std::move(answer)});
}

void HomeWaiters::OnReady(Instant now, const types::HomeEffects::Ready& ready) {
  if (lines_.empty()) return;
  const Key key(ready.space, ready.key);
  const auto line = lines_.find(key);
  if (line == lines_.end()) return;
  line->second.elements = ready.elements;
  Wake(now, key, ready.wakes);
}

void HomeWaiters::Wake(Instant now, const Key& key, std::uint64_t of_each_group) {
  Line& line = lines_.at(key);
  if (line.elements != 0 && line.wake_again_at == kNever) {
    line.wake_again_at = now + kWakeAgainAfter;
    looks_.emplace_back(line.wake_again_at, key);
  }
  if (of_each_group == 0) return;
  std::vector<std::uint64_t> woken;
  for (const auto& [group, places] : line.groups) {
    std::uint64_t left = group ? of_each_group : places.size();
    for (auto place = places.begin(); place != places.end() && left != 0; ++place, --left) {
      woken.push_back(place->second);
    }
  }
  for (const std::uint64_t id : woken) {
    const RegionId mover = waiters_.at(id).wait.mover;
    if (mover != RegionId{} && mover == home_) moved_from_ = key;
    Release(id, true);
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
  if (is_woken) api::MarkWoken(waiter.answer);
  ended_.push_back({id, std::move(waiter.answer), {}});
}

void HomeWaiters::ReleaseAll() {
  while (!waiters_.empty()) Release(waiters_.begin()->first, false);
}

void HomeWaiters::Tick(Instant now) {
  for (; !wakers_.empty() && wakers_.front().until <= now; wakers_.pop_front()) {
    ended_.push_back(std::move(wakers_.front().request));
  }
  for (const std::uint64_t id : holds_.DueBy(now)) Release(id, false);
  while (!looks_.empty() && looks_.front().first <= now) {
    const auto [at, key] = std::move(looks_.front());
    looks_.pop_front();
    const auto line = lines_.find(key);
    if (line == lines_.end() || line->second.wake_again_at != at) continue;
    line->second.wake_again_at = kNever;
    Wake(now, key, line->second.elements);
  }
}

Instant HomeWaiters::NextDeadline() const {
  return std::min({holds_.Next(), looks_.empty() ? kNever : looks_.front().first,
                   wakers_.empty() ? kNever : wakers_.front().until});
}

}  // namespace meridian::node
