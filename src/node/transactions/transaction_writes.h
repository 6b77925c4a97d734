// Turns the writes to one key in one run of a transaction into versions, by the rules of
// types/writes.h.
//
// A sequencer has all that its region has acknowledged, so it knows when it creates a key. It
// treats a key's value and its counter as one string, as Redis does.

#pragma once

#include <map>
#include <vector>

#include "node/transactions/transaction_tallies.h"
#include "types/counter.h"
#include "types/writes.h"

namespace meridian::node {

class TransactionWrites {
 public:
  using Kind = crdt::Kind;

  // Both must outlive this object.
  TransactionWrites(TransactionRows& rows, TransactionTallies& tallies)
      : run_(rows.run()), rows_(rows), tallies_(tallies) {}

  // A field's value also replaces its counter, so the map is never empty in between.
  void Put(ByteView element, Bytes value, std::uint64_t expires_ms);
  // This deletes the value also if it has expired, for another region may have lengthened its TTL.
  void DeleteValue();
  // `counter` is the element that its cells begin with.
  void Increment(const Bytes& counter, crdt::Amount by);
  // Deletes the cells of a field, and leaves its value.
  void DeleteCells(Kind kind, ByteView field) { DeleteRows(kind, types::CellsOf(field)); }
  // Gives a field a timer. Requires that this run has not written its value.
  void ExpireField(const Bytes& field, std::uint64_t deadline_ms);
  types::FieldTimers TimersOfField(ByteView field);
  // Deletes a member or field, and returns whether it was visible.
  bool Remove(Kind kind, ByteView element);
  // Deletes the first rows of the range, and returns where its rest begins if there is any. It
  // divides an entry only if that has very many cells.
  Bytes DeleteSlice(const types::ElementRange& range, std::size_t rows_max);
  // Deletes the counter or a whole collection.
  void Clear(Kind kind);
  // Whether a delete of the whole kind would write anything.
  bool Holds(Kind kind);
  // Returns the same for a key that has no elements.
  bool HoldsInValue(Kind kind) { return ExtentOfText(kind).exists; }
  types::ExpiryChange Expire(Kind kind, const crdt::NewEnd& end, bool if_empty);

 private:
  // The view's header is what the value's timers say.
  types::KeyView ViewOfValue();
  crdt::Stamp StampFor(ByteView element, crdt::Stamp floor);
  // Returns that of the value, if this kind shares its era: a HyperLogLog's text for its blocks,
  // and a number that is being evicted for its increments.
  types::Extent ExtentOfText(Kind kind);
  types::Extent ExtentForWrite(Kind kind);
  void WriteElement(ByteView element, crdt::Version version);
  void DeleteRow(ByteView element, const types::KeyView& view);
  // Returns whether any of the rows was visible.
  bool DeleteRows(Kind kind, const types::ElementRange& range);
  void DeleteKnownCells(Kind kind);
  void ReadVisibleCells(Kind kind);
  // Returns the view from whose header a delete of the whole kind goes on.
  types::KeyView ViewForDelete(Kind kind, const types::Extent& extent);
  void SetTimer(Kind kind, const types::HeaderEdit& edit);
  void ExpireValue(const types::Extent& extent, std::uint64_t deadline_ms);

  TransactionRun& run_;
  TransactionRows& rows_;
  TransactionTallies& tallies_;
  // These elements were added since their kind's TTL was last set.
  std::map<Kind, std::vector<ByteView>> added_;
};

}  // namespace meridian::node
