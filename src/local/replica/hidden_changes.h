// Finds the members and fields that their header has deleted, expired or brought back, so that the
// change feed tells them although their rows are as before.
//
//     meta   "hidden" | storage key of the set or map                  ->  a pass is under way
//            "timer" | deadline (8) | storage key of the set or map    ->  one is due then
//
// A pass reads some rows in each turn. It reports those that look different under the old header,
// or all of them if it was begun again, or after a restart.

#pragma once

#include <functional>
#include <map>
#include <optional>

#include "local/replica/replica.h"
#include "types/key_view.h"

namespace meridian::local {

class HiddenChanges {
 public:
  using Report = std::function<void(const Bytes& storage_key)>;

  // Both must outlive this object.
  HiddenChanges(Turn& turn, Replica& replica) : turn_(turn), replica_(replica) {}

  bool WaitsForDisk() const { return gate_.IsWaiting(turn_); }

  void Load();
  // Takes the change of any row that has an element.
  void OnChange(const Bytes& storage_key, const crdt::Row& before, const crdt::Row& after);
  // Begins the passes of timers that have run out. Returns whether more of them are due.
  bool BeginDue();
  bool IsIdle() const { return passes_.empty(); }
  void Step(const Report& report);

 private:
  struct Pass {
    std::optional<types::KeyView> before{};
    std::uint64_t now_ms = 0;  // The current header is judged at this instant.
    Bytes from{};              // It goes on at this storage key.
  };

  void Begin(const Bytes& collection, types::KeyView before);
  void BeginExpiry(const Bytes& collection, const crdt::Row& header, std::uint64_t deadline_ms);
  // Returns whether the pass has ended.
  bool ReadOn(const Bytes& collection, Pass& pass, std::size_t& budget, const Report& report);

  Turn& turn_;
  ReadGate gate_;
  Replica& replica_;
  std::map<Bytes, Pass> passes_;
  std::uint64_t due_from_ms_ = 0;  // No timer is noted below this.
  Bytes last_;                     // Passes take turns.
};

}  // namespace meridian::local
