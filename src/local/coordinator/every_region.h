// The second half of a write at each_quorum: waits until every other region holds it by quorum.
//
//     Expect(ticket 7, 2 s)
//     Pass(outcome of 7: done here) ──> HeldRequest to the region's gateways, again each second
//     OnHeldEverywhere(7)           ──> TakeOutcomes: done
//     ... or the time is over       ──> TakeOutcomes: kNotEverywhere; it will reach them later
//
// A gateway may be killed with the question, so it is asked again and again.

#pragma once

#include <map>
#include <optional>
#include <vector>

#include "base/timer_queue.h"
#include "base/turn.h"
#include "local/coordinator/confirmation_watch.h"
#include "local/coordinator/operations.h"
#include "local/messages/each_quorum_messages.h"
#include "local/messages/message.h"
#include "topology/ring.h"

namespace meridian::local {

class EveryRegion {
 public:
  // Both outlive this.
  EveryRegion(const topology::Ring& ring, Turn& turn) : ring_(ring), turn_(turn) {}

  // This write is to be held everywhere.
  void Expect(Moment now, Ticket ticket, Duration timeout);
  // How a write ended in this region; what was not expected is passed through.
  void Pass(Outcome outcome);
  void OnHeldEverywhere(const HeldEverywhere& held);
  void Tick(Moment now);
  Instant NextDeadline() const { return timers_.Next(); }
  void Describe(Moment now, api::Report& report) const {
    watch_.Describe(now.monotonic, ring_.topology(), ring_.self().region, "each_quorum", report);
  }

  std::vector<Outcome> TakeOutcomes() { return std::exchange(outcomes_, {}); }

 private:
  struct Write {
    Instant deadline;
    std::optional<Outcome> outcome;  // once this region holds it
    bool is_late = false;
  };
  void Ask(std::uint64_t id, const Outcome& outcome);

  const topology::Ring& ring_;
  Turn& turn_;
  std::map<std::uint64_t, Write> writes_;  // by ticket
  TimerQueue timers_;
  ConfirmationWatch watch_;
  std::vector<Outcome> outcomes_;
};

}  // namespace meridian::local
