// Runs steps that only read on this node's own copy, outside their partition's order.
//
//     switch (reads.Run(now, request, attempt, answer))
//       kAnswered    with the same handlers as a sequencer's
//       kLater       Park it. TakeNext returns it when its rows are in memory, or in a later turn.
//       kGivenUp     It has to run in order: this copy is damaged, or its disk is too slow.
//
// Whether this copy may answer at all is for the caller to judge, before each run.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/timer_queue.h"
#include "local/replica/replica.h"
#include "node/requests/key_request.h"
#include "node/requests/machine_options.h"

namespace meridian::node {

class NearestReads {
 public:
  // What a read carries from one run to the next.
  struct Attempt {
    ReadGate gate{};
    Instant gives_up_at = kNever;
    bool has_waited = false;  // A large key had to be counted.
    bool is_repeat = false;
  };
  enum class Outcome : std::uint8_t { kAnswered, kLater, kGivenUp };
  struct Parked {
    std::uint64_t id = 0;
    api::KeyCommand command;
  };

  // Both must outlive this object.
  NearestReads(const RingNodeOptions& options, local::Replica& replica)
      : options_(options), replica_(replica) {}

  Outcome Run(Moment now, const KeyRequest& request, Attempt& attempt, api::ClientAnswer& answer);
  void Park(Instant now, Parked read, const Attempt& attempt);
  // Returns nothing once this turn has read enough.
  std::optional<Parked> TakeNext();

  void OnPrefetched(const std::vector<std::uint64_t>& ids);
  void Tick(Instant now);
  Instant NextDeadline() const { return due_.empty() ? timers_.Next() : Instant{}; }
  void EndTurn() { rows_of_turn_ = 0; }
  std::uint64_t answered() const { return answered_; }

 private:
  bool IsTurnFull() const;
  void Wake(std::uint64_t id);

  const RingNodeOptions& options_;
  local::Replica& replica_;
  std::deque<Parked> due_;
  std::map<std::uint64_t, Parked> waiting_;          // These are keyed by their ids.
  std::map<std::uint64_t, std::uint64_t> fetching_;  // This has the id for each prefetch.
  TimerQueue timers_;
  std::size_t rows_of_turn_ = 0;
  std::uint64_t answered_ = 0;
};

}  // namespace meridian::node
