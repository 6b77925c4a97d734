// A pass over the rows of one counter, set or map, once after each line, until nothing is left to
// do.
//
//     sweep.Begin(line, ...)     sweep.OnRow(...) for each row, over many turns     sweep.End(...)
//
// It decides, and returns ordinary writes; local/collection/type_sweeper.h runs it. The line of a
// pass began after the pass before had ended.

#pragma once

#include <vector>

#include "crdt/types/life.h"
#include "local/collection/lines.h"
#include "local/coordinator/operations.h"

namespace meridian::local {

class Sweep {
 public:
  using Writes = std::vector<PutOrder>;  // that name only their element
  // What the key holds now.
  struct Held {
    crdt::Row life;
    crdt::Row fold;     // of the counter that is swept
    crdt::Row field{};  // This is the row of the value, if that counter is a field.
  };
  virtual ~Sweep() = default;

  virtual void Begin(Line line, const Held& held) = 0;
  // The pass goes on in a later turn.
  virtual void Resume(const Held&) {}
  virtual void OnRow(ByteView element, const crdt::Row& row, Writes& writes) = 0;
  // True when another pass is wanted.
  virtual bool End(const Held& held, Writes& writes) = 0;
  // This is held before the next line begins.
  virtual void Await(const Held& held) = 0;
  // After the last pass: whether it has left something that cannot go for a long time.
  virtual bool MustRest() const { return false; }

 protected:
  // Deletes the values of the row that `is_dead` accepts; false when there are none.
  template <class Predicate>
  static bool Erase(ByteView element, const crdt::Row& row, Predicate is_dead, Writes& writes) {
    PutOrder order;
    for (const crdt::Version& version : row.versions) {
      if (version.value && is_dead(version)) order.only.push_back(version.dot);
    }
    if (order.only.empty()) return false;
    order.key.element = element;
    writes.push_back(std::move(order));
    return true;
  }
  static bool Any(const crdt::Version&) { return true; }
};

}  // namespace meridian::local
