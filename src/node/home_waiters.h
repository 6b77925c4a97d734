// The blocked commands of a home, in the memory of its sequencer (docs/adr/0068-blocking.md).
//
//     BRPOP q 0 finds nothing      its answer is held back, for a second at most
//     LPUSH q job is decided       the oldest waiter's answer leaves, and says that it was woken
//     BRPOP q 0 comes again        only if its client is still there, and pops the job
//
// Nothing is popped for a waiter, so one that has gone takes nothing with it. If elements are still
// there a moment after a waiter was woken, the next is. A waiter that is forgotten asks again.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/timer_queue.h"
#include "node/ended_request.h"
#include "types/home/effects.h"

namespace meridian::node {

class HomeWaiters {
 public:
  static constexpr Duration kWakeAgainAfter = std::chrono::milliseconds(200);

  void Add(Instant now, std::uint64_t id, NamespaceId space, types::HomeEffects::Wait wait,
           api::ClientAnswer answer);
  void OnReady(Instant now, const types::HomeEffects::Ready& ready);
  // Answers all waiters, so that they ask whoever leads the home next.
  void ReleaseAll();
  void Tick(Instant now);
  Instant NextDeadline() const;
  std::vector<EndedRequest> TakeEnded() { return std::exchange(ended_, {}); }

  std::size_t size() const { return waiters_.size(); }

 private:
  using Key = std::pair<NamespaceId, Bytes>;
  using Place = std::pair<Instant, std::uint64_t>;  // It says since when a request has waited.
  struct Waiter {
    NamespaceId space;
    types::HomeEffects::Wait wait;
    Instant since;
    api::ClientAnswer answer;
  };
  struct Line {
    std::map<std::optional<Bytes>, std::set<Place>> groups;
    std::uint64_t elements = 0;  // The key had so many when it was last written.
    Instant wake_again_at = kNever;
  };

  void Wake(Instant now, const Key& key, std::uint64_t of_each_group);
  void Release(std::uint64_t id, bool is_woken);

  std::map<std::uint64_t, Waiter> waiters_;
  std::map<Key, Line> lines_;
  TimerQueue holds_;
  std::deque<std::pair<Instant, Key>> looks_;
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
