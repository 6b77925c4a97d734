// The rows that one run of a transaction reads and writes: what the promises told, and its own
// writes on top.
//
//     rows.Find(key)        a row of which nothing was told: empty, and noted as missing
//     rows.Decision(...)    "ask again, with that range as well", or the writes
//
// A run that has missed something counts for nothing. So a transaction reads of a large set only
// what it needs, at the price of another round.

#pragma once

#include <functional>
#include <set>
#include <utility>

#include "crdt/types/life.h"
#include "local/ordered/ordered_batch.h"

namespace meridian::node {

class TransactionRows {
 public:
  // `told` outlives this.
  explicit TransactionRows(const local::RangeRows& told);

  // The rows of the key from its element on, before `to`, for as long as `visit` returns true.
  using Visitor = std::function<bool(ByteView element, const crdt::Row& row)>;
  void Scan(const crdt::RowKey& from, const Bytes& to, const Visitor& visit);
  crdt::Row Find(const crdt::RowKey& key);
  // Replaces all versions of the row. It may be the one that is being visited.
  void Write(const crdt::RowKey& key, crdt::Version version);

  // The latest stamp among the rows that were visited since the last call.
  crdt::Stamp TakeLatest() { return std::exchange(latest_, {}); }
  bool HasMissed() const { return !missed_.empty(); }
  // Whether more is needed, or was written, than one transaction may.
  bool IsTooLarge() const;
  // `reads_ahead`: also asks for rows beside those that were missed, or a loop would take a round
  // each.
  local::RangeDecision Decision(bool writes, bool reads_ahead) const;

 private:
  const local::RangeRows& told_;
  std::map<Bytes, crdt::Row> rows_;
  crdt::Stamp latest_;
  std::size_t work_ = 0;  // rows that were visited; a large one counts for more
  bool is_full_ = false;  // no more may be read
  std::set<crdt::RowKey> written_;
  std::size_t written_bytes_ = 0;
  std::map<Bytes, Bytes> missed_;  // from, to
};

}  // namespace meridian::node
