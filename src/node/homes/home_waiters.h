// The blocked commands of a home, in the memory of its sequencer (docs/adr/0068-blocking.md).
//
//     BRPOP q 0 finds nothing      its answer is held back, for a second at most
//     LPUSH q job is decided       the oldest waiter's answer leaves, and says that it was woken
//     BRPOP q 0 comes again        only if its client is still there, and pops the job
//
// Nothing is popped for a waiter, so one that has gone takes nothing with it. If elements are still
// there a moment after a waiter was woken, the next is. A waiter that is forgotten asks again.
//
// In Redis, whoever has pushed finds that BLMOVE has moved the element. So the answer to a request
// that wakes such a waiter of this region is held until that has run, for a moment at most.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/timer_queue.h"
#include "node/requests/ended_request.h"
#include "types/home/effects.h"

namespace meridian::node {

class HomeWaiters {
 public:
  static constexpr Duration kWakeAgainAfter = std::chrono::milliseconds(200);

  static constexpr Duration kMoveAwaitedFor = std::chrono::milliseconds(50);

  explicit HomeWaiters(RegionId home = {}) : home_(home) {}

  // Takes a request that was decided. Returns its answer, unless that will be among those ended.
  std::optional<api::ClientAnswer> OnDecided(Instant now, std::uint64_t id,
                                             api::ClientAnswer answer,
                                             const types::HomeEffects& effects);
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
  // It has woken a waiter that is about to move an element from the key.
  struct Waker {
    EndedRequest request;
    Key key;
    Instant until;
  };

  void Wake(Instant now, const Key& key, std::uint64_t of_each_group);
  void Release(std::uint64_t id, bool is_woken);

  const RegionId home_;
  std::deque<Waker> wakers_;
  std::optional<Key> moved_from_;  // A mover was woken there by the last request.
  std::map<std::uint64_t, Waiter> waiters_;
  std::map<Key, Line> lines_;
  TimerQueue holds_;
  std::deque<std::pair<Instant, Key>> looks_;
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
