// Where the keys of each namespace lie among a node's rows, and how many of them are visible
// (docs/adr/0052-key-index.md).
//
//     a register changes   ──> its bucket's figures follow, without a read
//     a field or a count is replaced in a key that cannot expire ──> they stay as they are
//     any other row does,
//     or a deadline passes ──> its bucket is stale ──> a KeyWalk reads it again
//
// A partition's part is built by one pass over its rows, at a steady pace, and is then saved with
// each checkpoint. A start loads it, and takes the buckets that have changed since for stale. Reads
// of stale buckets are paid for by the changes that cause them.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "base/read_gate.h"
#include "local/part.h"
#include "local/replica/key_buckets.h"
#include "local/replica/key_index_store.h"
#include "local/replica/key_walk.h"
#include "local/replica/partition_log.h"
#include "local/replica/partition_trees.h"
#include "topology/ring.h"

namespace meridian::local {

struct KeyIndexOptions {
  // Beyond so many buckets, those of the largest namespace in a partition are widened. Each takes
  // 32 bytes, and as much again may be reserved.
  std::size_t buckets_max = std::size_t{1} << 18;
  std::size_t rows_at_once = 500;  // The background reads about so many in one turn.
  Duration pause = std::chrono::milliseconds(10);  // Changes gather for so long.
};

// What one replica holds of some namespaces in one partition.
struct PartitionKeys {
  enum class State : std::uint8_t {
    kCounting,  // The first pass has not ended, so the figures are too low.
    kStale,     // Some recent changes are not in the figures.
    kCurrent,
  };
  struct Space {
    NamespaceId id;
    std::uint64_t keys = 0;
    std::uint64_t expiring = 0;

    template <class Archive>
    void serialize(Archive& archive) {
      archive(id, keys, expiring);
    }
  };

  State state = State::kCounting;
  std::vector<Space> spaces{};  // Those without keys are left out.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(state, spaces);
  }
};

class KeyIndex final : public Part, public LogFollower {
 public:
  // All of these must outlive this object. It must follow the log after `trees`.
  KeyIndex(const topology::Ring& ring, Turn& turn, const PartitionLog& log, PartitionTrees& trees,
           KeySummaries& summaries, CounterSums& sums)
      : ring_(ring), turn_(turn), log_(log), trees_(trees), summaries_(summaries), sums_(sums) {}

  // `now` is the machine's latest event, and must outlive this object.
  void Configure(KeyIndexOptions options, const Moment* now);
  bool IsOn() const { return now_ != nullptr; }

  bool OnCheckpointRead(crdt::PartitionKey key, std::uint64_t digest) override;
  void OnTail(crdt::PartitionKey key, ByteView storage_key) override;
  void OnCheckpoint(crdt::PartitionKey key, std::uint64_t digest) override;
  bool WantsCheckpoint(crdt::PartitionKey key) const override;
  // Discards what is known of the partition, and begins a new pass.
  void Rebuild(crdt::PartitionKey key);
  // The partition is no longer held here. This may wait for the disk.
  void Forget(crdt::PartitionKey key);

  // Every write of the `data` column must call one of these. An element `is_ungoverned` if its key
  // has neither a header nor a fold.
  void OnChange(ByteView storage_key, const crdt::Row& before, const crdt::Row& after,
                bool is_ungoverned = false);
  void OnUnknownChange(ByteView storage_key);

  // Says that a listing or a count wants the partition.
  void Want(crdt::PartitionKey key);
  // Returns the next tokens, from `from` on, that may have rows of the namespace. The span may
  // reach beyond the partition.
  std::optional<TokenSpan> NextSpan(crdt::PartitionKey key, NamespaceId space, Token from) const;

  // Does a bounded part of what it takes to make these counts current. It is not for rehearsals.
  void Refresh(const std::vector<crdt::PartitionKey>& keys, const std::set<NamespaceId>& spaces,
               bool may_write);
  PartitionKeys CountOf(crdt::PartitionKey key, const std::set<NamespaceId>& spaces) const;
  // Counts are true of this instant.
  std::uint64_t as_of_ms() const { return as_of_ms_; }
  std::uint64_t rows_read() const { return rows_read_; }
  // So many keys have left the counts by their TTL since this start.
  std::uint64_t expired_keys() const { return expired_keys_; }

  void Tick(Moment now) override;
  Instant NextDeadline() const override;
  void Describe(Moment now, api::Report& report) const override;

 private:
  struct Recount {
    NamespaceId space;
    TokenSpan span;
    KeyWalk walk;
    std::optional<KeyFigures> sum{};
    bool is_disturbed = false;
  };
  struct Partition {
    bool IsRecounting(NamespaceId space) const { return recount && recount->space == space; }

    KeyTables spaces;
    std::unique_ptr<KeyWalk> pass;     // It is null once the pass has ended.
    std::unique_ptr<Recount> recount;  // None begins before that.
    NamespaceId last_recounted;
    bool is_saved = false;  // The snapshot has these very buckets.
  };

  void FollowClock();
  Partition& At(crdt::PartitionKey key);
  void Drop(crdt::PartitionKey key);
  void Restore(crdt::PartitionKey key, KeyTables tables, const std::vector<std::uint16_t>& leaves);
  // Returns null if the row's change need not be followed.
  Partition* Follower(crdt::PartitionKey key, Token token);
  crdt::PartitionKey PartitionOf(ByteView storage_key) const;
  // Every change of buckets goes through here, which keeps the totals and the bound on memory.
  template <class Change>
  void Edit(Partition& partition, NamespaceId space, const Change& change);
  void Halve(Partition& partition, NamespaceId space);
  void HalveLargest();
  void MarkStale(crdt::PartitionKey key, Partition& partition, ByteView storage_key);
  void MarkDue();
  void Earn(crdt::PartitionKey key, std::size_t rows);

  // Each returns the work done, or nothing if it waits for the disk.
  std::optional<std::size_t> Read(KeyWalk& walk, std::size_t rows_max, SummaryNeed need,
                                  std::vector<KeyWalk::Key>& keys);
  std::optional<std::size_t> StepPass(Partition& partition, std::size_t rows_max, SummaryNeed need);
  std::optional<std::size_t> StepRecount(Partition& partition, std::size_t rows_max,
                                         SummaryNeed need);
  static bool BeginRecount(crdt::PartitionKey key, Partition& partition);
  // Returns the work done.
  std::size_t Work(std::size_t rows_max, SummaryNeed need);

  const topology::Ring& ring_;
  Turn& turn_;
  const PartitionLog& log_;
  PartitionTrees& trees_;
  KeySummaries& summaries_;
  CounterSums& sums_;
  KeyIndexStore store_{ring_, turn_};
  KeyIndexOptions options_;
  const Moment* now_ = nullptr;
  ReadGate gate_;

  std::map<crdt::PartitionKey, Partition> partitions_;
  std::set<crdt::PartitionKey> busy_;  // These may have work to do.
  crdt::PartitionKey next_busy_;
  std::size_t buckets_ = 0;
  std::size_t tables_ = 0;  // This counts the KeyBuckets.
  std::size_t passes_ = 0;
  std::uint64_t as_of_ms_ = 0;
  std::uint64_t due_ms_ = UINT64_MAX;

  std::size_t credit_ = 0;  // The background may read so many rows.
  Instant next_step_{};
  std::size_t allowance_ = 0;  // Refresh may read so many until it is renewed.
  Instant next_allowance_{};
  std::uint64_t rows_read_ = 0;
  std::uint64_t expired_keys_ = 0;
};

}  // namespace meridian::local
