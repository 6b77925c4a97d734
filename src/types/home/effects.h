// What a request to a home means for the sequencer's node, beside its rows and its answer. It takes
// effect only if that run of the request is the one that is decided.

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"

namespace meridian::homelog {
struct Logged;
struct StepResult;
}  // namespace meridian::homelog

namespace meridian::types {

struct HomeEffects {
  // Something has happened to a key for which clients may wait.
  struct Ready {
    NamespaceId space;
    Bytes key;
    std::uint64_t wakes = 0;     // So many waiters of each group are to try again.
    std::uint64_t elements = 0;  // So many could be popped from it now.
  };
  // These are the sender and the number of a probe, or of any other request.
  using ProbeName = std::pair<ProcessId, std::uint64_t>;
  // The request has found nothing, and its answer is held back.
  struct Wait {
    std::vector<Bytes> keys;
    // Waiters of one group compete for elements. Those without any are all woken.
    std::optional<Bytes> group;
    std::uint64_t waited_ms = 0;
    std::uint64_t left_ms = 0;
    RegionId mover{};  // This is its client's region if it moves an element to another list.
    std::optional<ProbeName> name{};  // With this, it can be renewed.
  };
  struct Deadline {
    NamespaceId space;
    Bytes key;
    std::uint64_t at_ms = 0;
  };
  // Of a sweep.
  struct Progress {
    std::uint64_t cursor = 0;  // This is 0 at the end of a round.
    bool is_urgent = false;    // Pages or flushed keys are left to be erased.
  };

  NamespaceId space{};  // This is the request's own database.
  std::vector<Ready> ready{};
  std::optional<Wait> wait{};
  std::optional<ProbeName> renewed{};
  bool is_restore = false;  // It has written rows without a look at their keys.
  std::vector<Deadline> deadlines{};
  std::vector<NamespaceId> littered{};  // These databases have something new to be erased.
  // These are bodies of broadcasts, each with the namespace of its key.
  std::vector<std::pair<NamespaceId, Bytes>> notifications{};
  std::optional<Progress> progress{};
  std::uint64_t expired_keys = 0;  // So many were removed because their TTL had passed.

  // The rest is for a home with a log.
  PlacementId placement{};
  std::vector<std::vector<Bytes>> writes{};
  std::optional<ProbeName> asker{};  // With this, its answer may go to that node early.
  std::shared_ptr<const homelog::Logged> logged{};
  std::shared_ptr<const homelog::StepResult> step{};
};

}  // namespace meridian::types
