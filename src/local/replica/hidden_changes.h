// Finds the members and fields that a change of their header has deleted or brought back, so that
// the change feed tells them although their rows are as before.
//
//     meta   "hidden" | storage key of the set or map   ->  nothing: a pass is under way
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

  void Load();
  // Takes the change of any row that has an element.
  void OnChange(const Bytes& storage_key, const crdt::Row& before, const crdt::Row& after);
  bool IsIdle() const { return passes_.empty(); }
  void Step(const Report& report);

 private:
  struct Pass {
    std::optional<types::KeyView> before{};
    Bytes from{};  // It goes on at this storage key.
  };

  // Returns whether the pass has ended.
  bool ReadOn(const Bytes& collection, Pass& pass, std::size_t& budget, const Report& report);

  Turn& turn_;
  Replica& replica_;
  std::map<Bytes, Pass> passes_;
  Bytes last_;  // Passes take turns.
};

}  // namespace meridian::local
