// A node's copies: reads rows, and applies rows from anywhere through one function.
//
//     client, peer, catch-up, another region ──> Apply ──> data row + log rows, in one batch
//
// Apply joins what arrives with what is stored. It is idempotent, commutative and associative, and
// it never refuses; limits bind where a dot is minted. There are two other ways to change a row:
// the audit's Restore, and Hide, which takes away what nobody is to see.
//
// A row whose bytes cannot be decoded is no copy: it is not answered with, nothing is minted over
// it and nothing is joined with it, for a join would take its versions for overwritten. It waits
// for the audit, which is told at once.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/disk_room.h"
#include "base/read_gate.h"
#include "crdt/encoded_rows.h"
#include "local/replica/counter_sums.h"
#include "local/replica/dirty_filter.h"
#include "local/replica/key_index.h"
#include "local/replica/key_summaries.h"
#include "local/replica/leaf_verifier.h"
#include "local/replica/minter.h"
#include "local/replica/open_votes.h"
#include "local/replica/partition_log.h"
#include "local/replica/partition_trees.h"
#include "local/replica/row_cache.h"
#include "topology/ring.h"

namespace meridian::local {

struct ReplicaCounters {
  std::uint64_t rows_applied = 0;      // rows that changed what is stored
  std::uint64_t rows_known = 0;        // rows that brought nothing new
  std::uint64_t versions_dropped = 0;  // seen here and overwritten since (rule 4)
  std::uint64_t conflicts = 0;         // rows that came to hold one more concurrent version
  std::uint64_t rows_refused = 0;      // of a partition this node does not hold
  std::uint64_t rows_unreadable = 0;   // met where a row should be: bytes that are none
  std::uint64_t rows_restored = 0;     // by the audit
};

class Replica {
 public:
  // All of these must outlive this object.
  Replica(const topology::Ring& ring, Turn& turn, LeafVerifierOptions verifying = {},
          std::size_t row_cache_bytes = RowCache::kUsualBytes)
      : ring_(ring),
        turn_(turn),
        minter_(ring, turn),
        trees_(ring, turn),
        verifier_(ring, turn, trees_, verifying),
        log_(ring, turn, &trees_,
             [this](crdt::PartitionKey key, ByteView storage_key) {
               return verifier_.WhyAbsent(key, storage_key);
             }),
        cache_(row_cache_bytes) {
    log_.AddFollower(keys_);
  }

  // Loads the logs. Once, before anything else; then the minter begins.
  void Start();

  bool HasStarted() const { return minter_.HasStarted(); }
  Actor actor() const { return minter_.actor(); }
  Minter& minter() { return minter_; }

  // The stored row; an empty one when there is none. Null: its bytes cannot be decoded. Valid until
  // the next call of anything here, and as long as `scratch`, where it may be.
  const crdt::Row* Look(const Bytes& storage_key, crdt::Row& scratch);
  // What was read from the disk under this key; nothing: it is no row, and the audit will be told.
  std::optional<crdt::Row> Decoded(ByteView storage_key, ByteView bytes);
  // A copy of it; nothing: its bytes cannot be decoded.
  std::optional<crdt::Row> TryRead(const crdt::RowKey& key, Token token) {
    crdt::Row scratch;
    const crdt::Row* const row = Look(crdt::StorageKey(key, token), scratch);
    return row == nullptr ? std::nullopt : std::optional(*row);
  }
  // Visits the stored rows between two storage keys.
  void ScanRows(ByteView from, ByteView to, const std::function<bool(const Entry&)>& visit);
  // Returns the elements of a small key, if the range has all of them and they are known. The
  // result is valid as long as that of Look.
  const std::vector<Bytes>* ElementsIn(ByteView from, ByteView to) const;
  // Returns what Look would, or null if that would have to read the store.
  const crdt::Row* LookInCache(ByteView storage_key) const { return cache_.Find(storage_key); }
  std::shared_ptr<const crdt::Row> ShareCached(ByteView storage_key) const {
    return cache_.Share(storage_key);
  }
  // Keeps a row that a scan has just found, as Look would.
  void Cache(ByteView storage_key, const crdt::Row& row) {
    if (!turn_.HasMissed()) cache_.Store(storage_key, row);
  }
  // Returns a copy of a row without changing the cache, so that what Look has returned stays valid.
  crdt::Row Peek(const Bytes& storage_key) const;
  // The same as TryRead, for a caller to whom a copy that cannot be read is none.
  crdt::Row Read(const crdt::RowKey& key, Token token) {
    return TryRead(key, token).value_or(crdt::Row{});
  }

  // For rehearsals (base/turn.h). Each makes the reads that the named step will make.
  void RehearseRead(const crdt::RowKey& key);
  void RehearseApply(const crdt::RowKey& key) { RehearseApplyAt(crdt::StorageKey(key)); }
  void RehearseApply(const crdt::EncodedRows& rows);
  // These two are about other rows: those that follow a change of this one, and its key's header.
  void RehearseFollowers(ByteView storage_key);
  void RehearseHeader(ByteView storage_key);

  // What an answer that shows the row with this hash (crdt::RowHash) must wait for; 0: nothing.
  BatchId DurabilityOf(std::uint64_t row_hash) const {
    return turn_.Unless(dirty_.LastWrite(row_hash));
  }

  // Whether this node is to have the partition and has not all of it (rule 9): it is being filled,
  // or what was here of it is being erased, after which it begins anew. Then it answers no reads.
  bool Lacks(crdt::PartitionKey key) const { return !log_.HoldsAllOf(key) && IsToHold(key); }

  // Joins the row with the stored one, marks its dots as seen and logs them. False when this node
  // does not hold the row's partition, or its copy cannot be read until the audit has put it right.
  // `scanned` is what a scan has just found under this key. The row is then not looked up, and does
  // not displace those of clients from the cache.
  bool Apply(crdt::RowUpdate update, const crdt::Row* scanned = nullptr) {
    const Token token = update.key.token();
    return ApplyAt(token, std::move(update), scanned);
  }
  bool Apply(crdt::EncodedRow row) { return ApplyAt(row.token(), row.Decode(), nullptr); }
  // The same for a caller that has just looked at what is stored under this key.
  void ApplyOver(Bytes storage_key, const crdt::Row& stored, crdt::RowUpdate update, Token token,
                 bool caches = true);

  // Puts a copy right that the audit has judged wrong: the one place where rule 4 does not bind.
  // `expected` is the digest of the bytes that were judged, 0 for none; when others are stored by
  // now, or the partition is not held, nothing is done. `replaces`: what is stored is worthless.
  bool Restore(const crdt::RowUpdate& update, std::uint64_t expected, bool replaces);

  // Leaves `after` of a row that is `before`: fewer versions under the same context.
  void Hide(const Bytes& storage_key, const crdt::Row& before, crdt::Row after);

  // While a partition is being filled: up to a key, its source has shown all that is live of what
  // it had seen. Whatever else of that still arrives for these rows was replaced long ago.
  struct Passed {
    Bytes to;  // the last of these keys
    crdt::SeenVector seen;
  };
  // It binds for as long as its owner keeps it, beside those of other sources.
  void KeepOut(crdt::PartitionKey key, std::weak_ptr<const Passed> passed);

  // Is called with the storage key of each member, field or cell that is new here.
  void WatchNewRows(std::function<void(const Bytes&)> on_new) { on_new_ = std::move(on_new); }

  // And with that of each row whose versions change.
  void WatchChanges(std::function<void(const Bytes&)> on_change) {
    on_change_ = std::move(on_change);
  }
  // The same, for a second watcher that comes and goes with a move of keys.
  void WatchForMove(std::function<void(const Bytes&)> on_change) {
    on_change_in_move_ = std::move(on_change);
  }

  // Is called before a member, field, cell or header changes. It may only Peek at other rows.
  using ElementWatcher = std::function<void(const Bytes& storage_key, const crdt::Row& before,
                                            const crdt::Row& after)>;
  void WatchElements(ElementWatcher watcher) { element_watchers_.push_back(std::move(watcher)); }

  // Is called with what each write leaves in its row.
  using ValueWatcher =
      std::function<void(crdt::PartitionKey, Token, const crdt::RowKey&, const crdt::Row&)>;
  void WatchValues(ValueWatcher watcher) { on_value_ = std::move(watcher); }

  // Rows that were found unreadable since the last call.
  bool HasUnreadable() const { return !unreadable_.empty(); }
  std::set<Bytes> TakeUnreadable() { return std::exchange(unreadable_, {}); }

  void SetRoom(DiskRoom room) { room_ = room; }
  // The disk is full: nothing may be written that need not be.
  bool IsReadOnly() const { return room_ == DiskRoom::kNone; }
  // Whether there is room for the values that other replicas have.
  bool TakesCopies() const { return room_ < DiskRoom::kScarce; }
  // What is sent after that batch waits until a full disk has room, and would pile up.
  bool WaitsForRoom(BatchId after) const { return IsReadOnly() && after != BatchId{}; }
  // Begins with one partition more; see PartitionLog::Add.
  void Keep(crdt::PartitionKey key, bool from_nothing = false);
  // Erases what is derived from the rows of a partition that the log has forgotten.
  void DropDerived(crdt::PartitionKey key);
  // Takes a row off the disk that shows nothing, or whose partition is no longer kept here.
  void Erase(Bytes storage_key);

  const topology::Ring& ring() const { return ring_; }
  Turn& turn() const { return turn_; }
  const PartitionLog& log() const { return log_; }
  PartitionLog& log() { return log_; }
  const PartitionTrees& trees() const { return trees_; }
  PartitionTrees& trees() { return trees_; }
  OpenVotes& open_votes() { return open_votes_; }
  const OpenVotes& open_votes() const { return open_votes_; }
  KeySummaries& summaries() { return summaries_; }
  CounterSums& sums() { return sums_; }
  const CounterSums& sums() const { return sums_; }
  KeyIndex& keys() { return keys_; }
  const KeyIndex& keys() const { return keys_; }
  LeafVerifier& verifier() { return verifier_; }
  const ReplicaCounters& counters() const { return counters_; }

 private:
  // Few commands get this far.
  [[gnu::noinline]] bool IsToHold(crdt::PartitionKey key) const;
  void RehearseApplyAt(const Bytes& storage_key);
  bool ApplyAt(Token token, crdt::RowUpdate&& update, const crdt::Row* scanned);
  void TellOfChange(const Bytes& storage_key) const {
    if (on_change_) on_change_(storage_key);
    if (on_change_in_move_) on_change_in_move_(storage_key);
  }
  // Whether the key is known to have no header and no fold, which could hide this element.
  bool IsUngoverned(ByteView storage_key) const;
  bool WasPassed(crdt::PartitionKey key, ByteView storage_key, const crdt::Dot& dot);
  void DropOverwritten(crdt::RowUpdate& incoming, const crdt::Row& stored, crdt::PartitionKey key,
                       ByteView storage_key);
  bool RecordAll(crdt::PartitionKey key, const crdt::RowUpdate& update, ByteView storage_key);
  void NoteOverwritten(crdt::PartitionKey key, const crdt::Row& before, const crdt::Row& after);
  void TellOfElement(const Bytes& storage_key, const crdt::Row& before, const crdt::Row& after);
  void UpdateExpiryIndex(crdt::PartitionKey key, ByteView storage_key, const crdt::Row& before,
                         const crdt::Row& after);

  const topology::Ring& ring_;
  Turn& turn_;
  Minter minter_;
  PartitionTrees trees_;
  LeafVerifier verifier_;
  PartitionLog log_;  // tells trees_ and keys_
  OpenVotes open_votes_{log_};
  KeySummaries summaries_{ring_, turn_, log_,
                          [this](ByteView key, ByteView bytes) { return Decoded(key, bytes); },
                          sums_};
  CounterSums sums_{turn_, summaries_};
  KeyIndex keys_{ring_, turn_, log_, trees_, summaries_, sums_};
  std::vector<ElementWatcher> element_watchers_;
  DirtyFilter dirty_;
  RowCache cache_;
  std::multimap<crdt::PartitionKey, std::weak_ptr<const Passed>> passed_;
  std::set<Bytes> unreadable_;
  std::vector<crdt::Dot> recorded_;  // by the last RecordAll
  std::function<void(const Bytes&)> on_new_;
  std::function<void(const Bytes&)> on_change_;
  std::function<void(const Bytes&)> on_change_in_move_;
  ReplicaCounters counters_;
  ValueWatcher on_value_;
  DiskRoom room_ = DiskRoom::kPlenty;
};

}  // namespace meridian::local
