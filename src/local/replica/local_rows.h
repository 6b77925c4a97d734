// A node's copy of a partition, with the writes of a batch on top that are not stored yet.
//
//     LocalRows rows(replica, turn);
//     rows.Write(key, row);       nothing reaches the disk from here
//     rows.Find(key)              that row
//
// A row that cannot be decoded seems absent, and TakeDamage says so.

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "local/messages/order_messages.h"
#include "local/replica/replica.h"

namespace meridian::local {

class LocalRows {
 public:
  // Both must outlive this object.
  LocalRows(Replica& replica, Turn& turn) : replica_(replica), turn_(turn) {}

  crdt::Row Find(const crdt::RowKey& key) { return FindAt(crdt::StorageKey(key)); }
  crdt::Row FindAt(const Bytes& storage_key) { return Look(storage_key); }
  // The same without a copy. The result is valid until anything else is read or written.
  const crdt::Row& Look(const Bytes& storage_key);
  // The same, but the result lasts. It is null unless the row is cached, and not written.
  std::shared_ptr<const crdt::Row> Share(const Bytes& storage_key);
  // Adds the first rows of the range that `rows` lacks. Returns where the rest of the range begins.
  Bytes Read(OrderRange range, std::map<Bytes, crdt::Row>& rows);
  // `before` is what Find returns.
  const crdt::Row& Write(const crdt::RowKey& key, const crdt::Row& before, crdt::Row row);
  // Returns the storage keys in the range that the batch has written.
  std::vector<Bytes> WrittenIn(const Bytes& from, const Bytes& to) const;
  // Does what a NextLiveCell does. The cells that the batch has written count as live.
  std::optional<Bytes> NextLive(const crdt::RowKey& key, ByteView from) const;
  // Returns the dots of the key's partition that are here, with those of the batch.
  crdt::SeenVector SeenFor(const crdt::RowKey& key) const;

  // Returns nothing if the set or map has to be counted first. That has then begun.
  std::optional<types::Tally> TallyOf(const crdt::RowKey& key, crdt::Kind kind, SummaryNeed need);
  // Returns what is known of a set, map or counter without waiting: all of it, or its first rows.
  types::Extent GlanceAt(const crdt::RowKey& key, crdt::Kind kind, const types::KeyView& view);
  Replica& replica() const { return replica_; }
  // These three lack the writes of the batch.
  KeySummaries& stored() { return replica_.summaries(); }
  CounterSums& stored_sums() { return replica_.sums(); }
  crdt::Row FindStored(const crdt::RowKey& key) const { return replica_.Peek(StorageKey(key)); }

  // Whether a read has had to be ordered from the disk, so that nothing of this run counts.
  bool HasMissed() const { return turn_.HasMissed(); }
  Turn::PredictedReads PredictMisses() { return Turn::PredictedReads(turn_); }
  bool TakeDamage() { return std::exchange(has_met_damage_, false); }
  std::size_t rows_touched() const { return rows_touched_; }
  void CountRows(std::size_t rows) { rows_touched_ += rows; }
  std::vector<crdt::RowUpdate> TakeWritten();

 private:
  // Adds the stored rows of a small key from the cache, or nothing if that lacks any of them.
  bool ReadCached(ByteView value_key, const std::vector<Bytes>& elements,
                  std::map<Bytes, crdt::Row>& rows) const;
  bool HasWritten(const crdt::RowKey& key, crdt::Kind kind) const;
  void UpdateTally(const crdt::RowKey& key, const Bytes& storage_key, const crdt::Row& before,
                   const crdt::Row& after);

  Replica& replica_;
  Turn& turn_;
  std::map<Bytes, crdt::RowUpdate> written_;  // These are keyed by storage key.
  std::map<Bytes, types::Tally> tallies_;     // These are keyed by CollectionOf.
  std::vector<crdt::Dot> minted_;
  crdt::Row scratch_;  // This is the last row that had to be decoded.
  bool has_met_damage_ = false;
  std::size_t rows_touched_ = 0;
};

}  // namespace meridian::local
