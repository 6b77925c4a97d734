// The rows of one key in one run of a transaction, with the run's own writes on top.
//
//     rows.Find(element)           the row is read from the sequencer's copy when first needed
//     rows.MoveWritesTo(decided)   at the end

#pragma once

#include <map>
#include <memory>
#include <vector>

#include "base/check.h"
#include "local/ordered/ordered_batch.h"
#include "node/transactions/transaction_run.h"
#include "types/key_view.h"

namespace meridian::node {

// Refers to a function that takes a row and returns whether it wants the next. Unlike a
// std::function it never allocates, so it is only for parameters.
class RowVisit {
 public:
  template <class Function>
  RowVisit(const Function& function)
      : function_(&function), call_([](const void* given, ByteView element, const crdt::Row& row) {
          return (*static_cast<const Function*>(given))(element, row);
        }) {}

  bool operator()(ByteView element, const crdt::Row& row) const {
    return call_(function_, element, row);
  }

 private:
  const void* function_;
  bool (*call_)(const void*, ByteView, const crdt::Row&);
};

class TransactionRows {
 public:
  // `run` outlives this. A key that it may not read is refused, and has no rows.
  TransactionRows(TransactionRun& run, ByteView name);
  // Refuses the run again if the key was refused.
  void Reopen() {
    if (value_key_.empty()) run_.AllowsReading(key_.key, token_);
  }

  TransactionRun& run() const { return run_; }
  const crdt::RowKey& key() const { return key_; }
  Token token() const { return token_; }

  // Visits the rows from `from` on and before `to`.
  void Scan(ByteView from, ByteView to, RowVisit visit);
  // The same, but this may step over deleted cells.
  void ScanLive(const types::ElementRange& range, const types::RowVisitor& visit);
  // The same for those that this run has read or written already.
  void ScanKnown(ByteView from, ByteView to, RowVisit visit);
  bool HasAny(ByteView from, ByteView to);
  void LoadValue() {
    if (!knows_value_) Load({}, crdt::kFirstElement);
  }
  // The row changes when it is written.
  const crdt::Row& Find(ByteView element);
  // The view holds the header of this counter or collection as it is now.
  const types::KeyView& ViewOf(crdt::Kind kind);

  // Replaces all versions of the row, or beside a value only the headers. The row may be the one
  // that is being visited. The version has no dot until the decision is minted.
  void Write(ByteView element, crdt::Version version);
  // Returns the version that this run has written to the row, or null.
  const crdt::Version* OwnVersionOf(ByteView element) const;
  // Requires a row that this run has written. The result lives as long as this object.
  ByteView LastingNameOf(ByteView element) const {
    const auto written = before_.find(element);
    MERIDIAN_CHECK(written != before_.end());
    return written->first;
  }
  // Returns the elements of the kind that this run has written.
  std::vector<Bytes> WrittenOf(crdt::Kind kind) const;
  void MoveWritesTo(local::RangeDecision& decided);

 private:
  using RowMap = std::map<Bytes, crdt::Row, std::less<>>;

  // Returns the first element from this one on of which it is not known whether it has a row.
  ByteView KnownUntil(ByteView from) const;
  Bytes StorageKeyOf(ByteView element) const;
  void Cover(Bytes from, Bytes to);
  // These three read from the copy. The first reads some of the range, unless the run may not.
  bool Load(ByteView from, ByteView to);
  void LoadRow(ByteView element);
  Bytes LoadRange(ByteView from, ByteView to, std::size_t rows_max);
  // Returns false if the row of the value has to be loaded as any other.
  bool ShareValue();
  void CopySharedValue();
  void CountRead(ByteView element, const crdt::Row& row);
  // Returns false if the run is overworked.
  bool CountVisit(const crdt::Row& row);

  TransactionRun& run_;
  crdt::RowKey key_;
  const Token token_;
  const Bytes value_key_;  // All its storage keys begin so. It is empty if the key is refused.
  RowMap rows_;
  // A run that only reads shares the row of the value with the cache, unless it is in `rows_` too.
  std::shared_ptr<const crdt::Row> shared_value_;
  const crdt::Row* value_ = nullptr;  // This is one of those two, if the row was shared.
  // This has the earlier versions of each row that was written. Its keys point into `rows_`.
  std::map<ByteView, crdt::Row> before_;
  bool knows_value_ = false;
  bool knows_elements_ = false;  // Its first read of elements has found all of them.
  Bytes known_first_;  // All elements before this one are known. It is empty until they are read.
  std::map<Bytes, Bytes, std::less<>> known_;  // These further ranges do not touch each other.
  std::unique_ptr<types::KeyView> view_;
  std::array<bool, crdt::kKindCount> knows_header_{};
};

}  // namespace meridian::node
