// Turns the writes of one run of a transaction into versions, by the rules of types/writes.h.
//
// A sequencer has all that its region has acknowledged, so it knows when it creates a key. It
// treats a key's value and its counter as one string, as Redis does.

#pragma once

#include <map>
#include <vector>

#include "local/replica/minter.h"
#include "node/transaction_keys.h"
#include "types/writes.h"

namespace meridian::node {

class TransactionWrites {
 public:
  using Kind = crdt::Kind;

  // The references must outlive this object.
  TransactionWrites(WallTime now, const topology::Ring& ring, local::Minter& minter,
                    crdt::Policy policy, TransactionRows& rows, TransactionKeys& keys)
      : now_(now), ring_(ring), minter_(minter), policy_(policy), rows_(rows), keys_(keys) {}

  // A field's value also replaces its counter, so the map is never empty in between.
  void Put(const crdt::RowKey& key, Bytes value, std::uint64_t expires_ms);
  // This deletes one row, also if it has expired, for another region may have lengthened its TTL.
  void Delete(const crdt::RowKey& key);
  // `counter` is the element that its cells begin with.
  void Increment(const crdt::RowKey& counter, std::int64_t by);
  // Deletes the key's member or field, or else its whole kind. Returns how many were visible.
  std::uint64_t Clear(const crdt::RowKey& key, Kind kind);
  // Whether a delete of the whole kind would write anything.
  bool Holds(const crdt::RowKey& key, Kind kind);
  types::ExpiryChange Expire(const crdt::RowKey& key, Kind kind, const crdt::NewEnd& end,
                             bool if_empty);

 private:
  crdt::Stamp StampFor(const crdt::RowKey& key, crdt::Stamp floor);
  types::Extent ExtentForWrite(const crdt::RowKey& key, Kind kind);
  void WriteElement(const crdt::RowKey& key, crdt::Version version);
  void DeleteRow(const crdt::RowKey& key, const types::KeyView& view);
  std::uint64_t DeleteRows(const crdt::RowKey& key, Kind kind, const types::ElementRange& range);
  void DeleteKnownCells(const crdt::RowKey& key, Kind kind);
  void SetTimer(const crdt::RowKey& key, Kind kind, const types::HeaderEdit& edit);
  void ExpireValue(const crdt::RowKey& key, const types::Extent& extent, std::uint64_t deadline_ms);

  WallTime now_;
  const topology::Ring& ring_;
  local::Minter& minter_;
  crdt::Policy policy_;
  TransactionRows& rows_;
  TransactionKeys& keys_;
  // These elements were added since their key's TTL was last set.
  std::map<std::pair<Bytes, Kind>, std::vector<Bytes>> added_;
};

}  // namespace meridian::node
