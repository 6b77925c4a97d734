// The rows that one run of a transaction reads and writes, with its own writes on top.
//
//     rows.Find(key)        at a sequencer, the row is read from its copy when it is first needed
//     rows.Decision(...)    the writes

#pragma once

#include <functional>
#include <map>
#include <set>
#include <utility>

#include "local/ordered/ordered_batch.h"
#include "local/ordered/range_rows.h"
#include "local/replica/local_rows.h"

namespace meridian::node {

class TransactionRows {
 public:
  // `copy` outlives this.
  explicit TransactionRows(local::LocalRows& copy) : copy_(&copy) {}

  // The rows of the key from its element on, before `to`, for as long as `visit` returns true.
  using Visitor = std::function<bool(ByteView element, const crdt::Row& row)>;
  void Scan(const crdt::RowKey& from, const Bytes& to, const Visitor& visit);
  // The same for those of the rows that this run has read or written already.
  void ScanKnown(const crdt::RowKey& from, const Bytes& to, const Visitor& visit);
  crdt::Row Find(const crdt::RowKey& key);
  // Replaces all versions of the row, or beside a value only the headers. The row may be the one
  // that is being visited. The version has no dot until the decision is minted.
  void Write(const crdt::RowKey& key, crdt::Version version);
  // Returns the version that this run has written to the row, if any.
  std::optional<crdt::Version> OwnVersionOf(const crdt::RowKey& key) const;
  // Returns the elements of the key, from its own on and before `to`, that this run has written.
  std::vector<Bytes> WrittenIn(const crdt::RowKey& from, const Bytes& to) const;

  // It is null in format 2.
  local::LocalRows* copy() const { return copy_; }
  // Counts rows that were read elsewhere toward the limit.
  void CountWork(std::size_t rows) { work_ += rows; }
  bool HasMissed() const { return !missed_.empty(); }
  // Whether more is needed, or was written, than one transaction may.
  bool IsTooLarge() const;
  local::RangeDecision Decision(bool writes) const;

 private:
  // Reads from the copy what follows `from`, a storage key of `key`. False if it may not.
  bool Load(const crdt::RowKey& key, const Bytes& from, const Bytes& to);
  bool IsOverworked() const;
  void CountRead(const Bytes& storage_key, const crdt::Row& row);

  local::LocalRows* copy_ = nullptr;
  local::RangeRows told_;   // which ranges `rows_` has in full
  std::set<Bytes> opened_;  // the keys whose first elements have been read
  std::size_t rows_read_ = 0;
  std::size_t bytes_read_ = 0;
  std::map<Bytes, crdt::Row> rows_;
  std::size_t work_ = 0;     // rows that were visited; a large one counts for more
  std::size_t lookups_ = 0;  // A command makes dozens, most of which find nothing.
  bool is_full_ = false;     // no more may be read
  std::map<crdt::RowKey, crdt::Row> written_;  // with what each was before
  std::size_t written_bytes_ = 0;
  std::map<Bytes, Bytes> missed_;  // from, to
};

}  // namespace meridian::node
