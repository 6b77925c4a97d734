// Applies the rules of eras (types/writes.h) to a write outside the sequencer, by what the
// coordinator's own copy has of the key. A stand-in has nothing. An increment's order may bring
// the lineage of the number that a quorum holds, and a field's timer brings that of its value.
//
//     PlainWrite write(now, replica, turn, order, stands_in);     reads other rows of the key
//     write.Judge(held, order)
//     write.Complete(held, order, a stamp above write.Floor())

#pragma once

#include "local/coordinator/operations.h"
#include "local/replica/replica.h"

namespace meridian::local {

class LocalRows;

class PlainWrite {
 public:
  // A plain put or delete of a value needs none of this.
  static bool Concerns(const PutOrder& order) {
    return !order.key.element.empty() || order.FollowsFromHeld();
  }

  // An order for the coordinator's own cell names the first of two, and this may choose the other.
  PlainWrite(WallTime now, Replica& replica, Turn& turn, PutOrder& order, bool stands_in);

  // `held` is all that is known of the order's row. Returns false if nothing is to be written.
  bool Judge(const crdt::Row& held, const PutOrder& order);
  crdt::Stamp Floor() const { return Rules().FloorOf(extent_); }
  // Gives the order its value, and returns the stamp that the version gets.
  crdt::Stamp Complete(const crdt::Row& held, PutOrder& order, crdt::Stamp stamp) const;

 private:
  void ReadValueBeside(LocalRows& rows, const crdt::RowKey& cell);
  void TakeNumber(const PutOrder& order);
  types::WriteRules Rules() const { return {view_, kind_, timers_}; }

  crdt::Kind kind_;
  types::KeyView view_;
  types::Extent extent_;
  types::FieldTimers timers_;
  bool notes_beginning_ = false;
};

}  // namespace meridian::local
