#include "node/requests/step_groups.h"

#include <algorithm>
#include <utility>

namespace meridian::node {
namespace {

// Answers wait for those of slower steps for half of the peer's time, but no longer than this.
constexpr Duration kAnswersHeldAtMost = std::chrono::milliseconds(250);

}  // namespace

std::uint64_t StepGroups::Begin(RequestTag tag, std::shared_ptr<api::Exchange> whole) {
  const std::size_t parts = whole->steps.size();
  of_clients_.Add(++last_number_, OfClient{tag, std::move(whole), parts});
  return last_number_;
}

void StepGroups::EndPart(std::uint64_t group, BatchId after) {
  OfClient& own = of_clients_.At(group);
  own.after = std::max(own.after, after);
  if (--own.awaited != 0) return;
  turn_.Reply({own.tag, {}, own.after, std::move(own.whole)});
  of_clients_.Erase(group);
}

std::uint64_t StepGroups::Open(Instant now, ProcessId peer, const local::ForwardGroup& steps,
                               Duration left) {
  const auto at = of_peers_.emplace_hint(of_peers_.end(), ++last_number_, OfPeer{peer, {steps.id}});
  at->second.unsent.steps.reserve(steps.steps.size());
  timers_.Arm(now + std::min(left / 2, kAnswersHeldAtMost), last_number_);
  return last_number_;
}

void StepGroups::Answer(std::uint64_t group, local::Forwarded answer, BatchId after) {
  const auto at = of_peers_.find(group);
  OfPeer& own = at->second;
  if (own.is_late && own.unsent.steps.empty()) due_.push_back(group);
  own.unsent.steps.push_back({std::move(answer)});
  own.after = std::max(own.after, after);
  CountOne(at);
}

void StepGroups::CountOne(PeerMap::iterator at) {
  if (--at->second.awaited != 0) return;
  Send(at->second);
  of_peers_.erase(at);
}

void StepGroups::Send(OfPeer& group) {
  if (group.unsent.steps.empty()) return;
  turn_.Send(group.peer, Pack(group.unsent), turn_.Unless(group.after));
  group.unsent.steps.clear();
}

void StepGroups::Tick(Instant now) {
  for (const std::uint64_t group : timers_.DueBy(now)) {
    const auto at = of_peers_.find(group);
    if (at == of_peers_.end()) continue;
    at->second.is_late = true;
    Send(at->second);
  }
}

void StepGroups::EndTurn() {
  for (const std::uint64_t group : std::exchange(due_, {})) {
    if (const auto at = of_peers_.find(group); at != of_peers_.end()) Send(at->second);
  }
}

}  // namespace meridian::node
