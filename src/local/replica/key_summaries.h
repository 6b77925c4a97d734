// The summaries of a node's large sets and maps, so that their size and TTL are known at once.
//
//     tree  "size" | placement (2) | partition (2) | storage key of the kind  ->  version | summary
//
// A summary is made when it is first asked for, by a pass over the key that takes some rows in each
// turn. From then on every change of the key's rows updates it, in the same batch. A change that it
// cannot follow drops it. Summaries are never shipped, and small keys have none.

#pragma once

#include <bitset>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "base/read_gate.h"
#include "crdt/row_key.h"
#include "local/part.h"
#include "local/replica/member_index.h"
#include "local/replica/partition_log.h"
#include "topology/ring.h"
#include "types/tally.h"

namespace meridian::local {

class CounterSums;

struct SummaryOptions {
  std::size_t small_rows = 32;     // A key with no more rows than these is read instead.
  std::size_t rows_at_once = 500;  // A pass reads about so many in one turn.
  std::size_t bucket_rows = 64;
  std::size_t cached_max = 50'000;
  std::size_t buckets_max = 1'000'000;
  // Beyond this size, score indexes are evicted, except those that were used within the grace time.
  std::size_t score_bytes_max = std::size_t{64} << 20;
  Duration score_grace = std::chrono::seconds(10);
};

enum class SummaryNeed : std::uint8_t {
  kKept,     // No pass is begun for it.
  kAny,      // It may be true of an earlier instant only.
  kCurrent,  // One that cannot advance to the present is made anew.
  kIndexed,  // It needs its member index as well.
  kRanked,   // It needs the scores of its sorted set as well.
};

// Returns the storage key with which the rows of a set or map begin, given that of one of its rows
// or of its header. It is empty for any other row.
Bytes CollectionOf(ByteView storage_key);
inline Bytes CollectionOf(const crdt::RowKey& key, crdt::Kind kind) {
  return crdt::StorageKey(key.With(crdt::FirstOf(kind)));
}

class KeySummaries final : public Part {
 public:
  using Decoder = std::function<std::optional<crdt::Row>(ByteView storage_key, ByteView bytes)>;

  // All of these must outlive this object.
  KeySummaries(const topology::Ring& ring, Turn& turn, const PartitionLog& log, Decoder decode,
               CounterSums& sums)
      : ring_(ring), turn_(turn), log_(log), decode_(std::move(decode)), sums_(sums) {}

  // `now` is the machine's latest event, and must outlive this object.
  void Configure(SummaryOptions options, const Moment* now);
  const SummaryOptions& options() const { return options_; }
  std::uint64_t NowMs() const { return now_ == nullptr ? 0 : EpochMilliseconds(now_->wall); }
  void Load();

  // Returns nothing while a pass is under way, or in a rehearsal that has missed. The first step of
  // a pass is taken at once.
  std::optional<types::Tally> TallyOf(const Bytes& collection, SummaryNeed need);
  // The result is valid until anything else is called. It is null if there is none.
  const MemberIndex* IndexOf(const Bytes& collection) const;
  // The same, but null unless it is true of the present. This reads nothing.
  const MemberIndex* CurrentIndexOf(const Bytes& collection);
  // Returns the element of the visible member or field with this rank. Requires an index.
  std::optional<Bytes> EntryAt(const Bytes& collection, std::uint64_t rank);

  // Returns the index that the scores of a sorted set's tally are relative to, or null. The result
  // is valid until anything else is called.
  const ScoreIndex* ScoresOf(const Bytes& collection);
  std::uint64_t rows_counted() const { return rows_counted_; }

  // These three read the stored header and rows, and fail if one of them is damaged.
  std::optional<types::KeyView> ViewOf(const Bytes& collection);
  bool Scan(const Bytes& collection, const types::ElementRange& range,
            const types::RowVisitor& visit) const;
  // This one may step over deleted cells.
  bool ScanLive(const Bytes& collection, const types::ElementRange& range,
                const types::RowVisitor& visit) const;

  // Makes the reads that a change of the row may need.
  void RehearseChange(ByteView storage_key);
  // Call these before the row is written.
  void OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after);
  void OnErase(const Bytes& storage_key);
  void OnRepair(ByteView storage_key);
  // Call this at the end of each turn.
  void Flush();

  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return passes_.empty() || gate_.IsWaiting(turn_) ? kNever : Instant{};
  }
  void Describe(Moment now, api::Report& report) const override;

 private:
  struct Kept {
    types::Tally tally;
    std::optional<MemberIndex> index{};
    Bytes next{};  // A pass goes on at this element. It is empty when the pass has ended.
    std::optional<ScoreIndex> scores{};
    Instant scores_used{};
    // The last rehearsal of a change of these fields has read only their live cells.
    std::set<Bytes> by_list{};
  };
  using KeptMap = std::map<Bytes, Kept>;

  static crdt::Kind KindOfCollection(const Bytes& collection);
  // Returns the storage key of another row of the same key.
  static Bytes RowOfCollection(const Bytes& collection, ByteView element);
  crdt::PartitionKey PartitionOf(ByteView storage_key) const;
  Bytes StoredKeyOf(const Bytes& collection) const;
  std::size_t BitOf(const Bytes& collection) const;
  KeptMap::iterator Find(const Bytes& collection);
  KeptMap::iterator Begin(const Bytes& collection);
  void MakeRoom();
  void Drop(const Bytes& collection);
  bool Advance(Kept& kept);
  // Moves what the tally has noted of scores into the index. A small key keeps them in its tally.
  void IndexScores(Kept& kept);
  void EvictScores();
  Instant Now() const { return now_ == nullptr ? Instant{} : now_->monotonic; }
  // Returns false if the pass has failed.
  bool Step(const Bytes& collection, Kept& kept);
  bool Follow(const Bytes& collection, Kept& kept, ByteView element, const crdt::Row& before,
              const crdt::Row& after);
  // Whether the change of this row can be followed by its field's live cells.
  bool HasList(const Bytes& collection, ByteView element) const;
  // Returns how many rows it has read, or 0 if they were read before in this turn.
  std::size_t RehearseRows(const Bytes& collection, const types::ElementRange& range);
  void RehearseByList(const Bytes& collection, ByteView entry);
  void SplitIfOverfull(const Bytes& collection, Kept& kept, ByteView element);

  const topology::Ring& ring_;
  Turn& turn_;
  const PartitionLog& log_;
  Decoder decode_;
  CounterSums& sums_;
  SummaryOptions options_;
  const Moment* now_ = nullptr;
  KeptMap kept_;
  std::deque<Bytes> passes_;
  ReadGate gate_;
  std::set<Bytes> dirty_;      // The disk's summary of these is out of date until Flush.
  std::set<Bytes> rehearsed_;  // All rows of these large fields were in memory in this turn.
  bool has_stored_ = false;
  // A collection may have a summary on the disk only if its bit is set. So the first summary does
  // not make a batch that was rehearsed without any look for those of its own keys.
  std::bitset<std::size_t{1} << 16> may_be_stored_;
  Bytes last_missing_;  // The rows of one key often come together.
  Bytes last_evicted_;
  std::size_t buckets_made_ = 0;      // since indexes were last counted
  std::size_t score_bytes_made_ = 0;  // since score indexes were last measured
  std::uint64_t rows_counted_ = 0;
};

}  // namespace meridian::local
