// The blocked commands of a home, in the memory of its sequencer (docs/adr/0068-blocking.md).
//
//     BRPOP q 0 finds nothing      its answer is held back, for a second at most
//     LPUSH q job is decided       the oldest waiter's answer leaves, and says that it was woken
//     BRPOP q 0 comes again        only if its client is still there, and pops the job
//
// Nothing is popped for a waiter, so one that has gone takes nothing with it. If elements are still
// there a moment after a waiter was woken, the next is. A waiter that is forgotten asks again.
//
// After its second, a probe keeps its place for a moment, and its client's node renews it by name.
// So an idle worker costs the same for any number of keys. It has to probe again only if it may
// have missed a change, and every minute or two.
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
  // Whether OnDecided may keep the answer until a waiter has moved an element.
  bool MayHold(const types::HomeEffects& effects) const;
  void Add(Instant now, std::uint64_t id, NamespaceId space, types::HomeEffects::Wait wait,
           api::ClientAnswer answer);
  void OnReady(Instant now, const types::HomeEffects::Ready& ready);
  // Keys may have changed unseen, so no probe that has run by now can be renewed.
  void Distrust(Instant now);
  // Answers all waiters, so that they ask whoever leads the home next.
  void ReleaseAll();
  void Tick(Instant now);
  Instant NextDeadline() const;
  std::vector<EndedRequest> TakeEnded() { return std::exchange(ended_, {}); }

  std::size_t size() const { return waiters_.size() - resting_.size(); }

 private:
  using Key = std::pair<NamespaceId, Bytes>;
  using Place = std::pair<Instant, std::uint64_t>;  // It says since when a request has waited.
  struct Waiter {
    NamespaceId space;
    types::HomeEffects::Wait wait;
    Instant since;
    api::ClientAnswer answer;
    Instant probed_at;
    std::optional<std::uint64_t> request;  // It has none while it awaits its renewal.
    Instant until{};  // Then the request is answered, or else the waiter is forgotten.
  };
  struct Line {
    std::map<std::optional<Bytes>, std::set<Place>> groups;
    std::uint64_t elements = 0;  // The key had so many when it was last written.
    Instant wake_again_at = kNever;
    bool is_uncounted = false;  // The key may have something that `elements` does not tell of.
  };
  // It has woken a waiter that is about to move an element from the key.
  struct Waker {
    EndedRequest request;
    Key key;
    Instant until;
  };

  void Wake(Instant now, const Key& key, std::uint64_t of_each_group);
  void LookAgain(Instant now, const Key& key, Line& line);
  void Hold(Instant now, std::uint64_t id, Waiter& waiter);
  void EndHold(Instant now, std::uint64_t id);
  // Returns the answer if the waiter has to probe again.
  std::optional<api::ClientAnswer> Renew(Instant now, std::uint64_t request,
                                         const types::HomeEffects::ProbeName& name,
                                         api::ClientAnswer refusal);
  void Release(std::uint64_t id, bool is_woken);

  const RegionId home_;
  std::deque<Waker> wakers_;
  std::optional<Key> moved_from_;  // A mover was woken there by the last request.
  std::map<std::uint64_t, Waiter> waiters_;
  std::map<types::HomeEffects::ProbeName, std::uint64_t> resting_;  // These await their renewal.
  Instant trusted_from_{};
  std::map<Key, Line> lines_;
  TimerQueue holds_;
  std::deque<std::pair<Instant, Key>> looks_;
  std::vector<EndedRequest> ended_;
};

}  // namespace meridian::node
