// Who watches a run from outside: sees every message, every batch and every crash, changes nothing.

#pragma once

#include "base/ports.h"
#include "sim/world/sim_storage.h"

namespace meridian::sim {

// One call of a machine.
struct Step {
  enum class Kind : std::uint8_t { kMessage, kRequest, kTimer, kDurable, kPrefetched, kOutput };

  Kind kind = Kind::kTimer;
  std::uint8_t number = 0;  // of the message or command
};

class Observer {
 public:
  virtual ~Observer() = default;
  virtual void OnSent(const Message& message) = 0;
  virtual void OnApplied(ProcessId process, const WriteBatch& batch) = 0;
  // A node ended; `disk` is what its next start finds. It minted as `actor`, which is empty if it
  // ended before it had a name to mint under.
  virtual void OnCrashed(ProcessId node, Actor actor, const SimStorage& disk) = 0;
  // The machine has read this many rows of its disk in one call.
  virtual void OnRead(ProcessId, Step, std::uint64_t) {}
  // It has waited for the disk to read this entry.
  virtual void OnBlocked(ProcessId, Step, const std::string& /*entry*/) {}
  // Of a node that is down, before it is given another disk.
  virtual void OnDiskGone(ProcessId, const SimStorage&) {}
  // A node that is down was given this disk in place of its own.
  virtual void OnDiskReplaced(ProcessId, const SimStorage&) {}
};

}  // namespace meridian::sim
