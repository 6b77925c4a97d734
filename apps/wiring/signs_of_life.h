// Keeps peers from taking a node for dead while a script holds its deciding thread.
//
// A script is limited by its work, so on a busy machine it may run for many seconds, in which the
// node answers no ping. But it reads its clock all the time, and this clock sends each peer an
// answer to no ping. Any message ends a node's silence (local/membership/failure_detector.h).

#pragma once

#include <functional>
#include <optional>

#include "base/ports.h"
#include "topology/ring.h"

namespace meridian::apps {

// A process has at most one, which belongs to the deciding thread.
class SignsOfLife {
 public:
  // `send` must not wait for the end of the turn. `ring` must outlive this object.
  SignsOfLife(const topology::Ring& ring, std::function<void(Message)> send);
  ~SignsOfLife();
  SignsOfLife(const SignsOfLife&) = delete;
  SignsOfLife& operator=(const SignsOfLife&) = delete;

  // Returns the thread's CPU time. This is a redis::CpuClock.
  static Duration ScriptClock();
  void OnTurnEnded() { next_.reset(); }

 private:
  void SendIfDue();

  const topology::Ring& ring_;
  const std::function<void(Message)> send_;
  std::optional<Instant> next_;  // It is set from the turn's first script on.
};

}  // namespace meridian::apps
