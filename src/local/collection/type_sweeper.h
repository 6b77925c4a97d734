// Finds counters that have many cells, and sets, maps and counters that have ended, and runs their
// sweeps (fold_sweep.h, life_sweep.h).
//
//     a new cell, a life that expires, a row that the scrubber passes ──> noted
//     noted ──> waits for a line ──> a pass, some rows each turn ──> waits for the next, or is done
//
// One node does this for a partition, the one that sweeps its losers. What it notes is bounded and
// only in memory: what it forgets is found again.

#pragma once

#include <deque>
#include <memory>

#include "local/collection/fold_sweep.h"
#include "local/coordinator/coordinator.h"

namespace meridian::local {

struct TypeSweeperOptions {
  FoldOptions folds;
  Duration interval = std::chrono::milliseconds(20);  // while there is something to do
  Duration rest = std::chrono::minutes(10);           // at most, of what has to stay for long
  std::size_t rows_at_once = 200;
  std::size_t noted_most = 100'000;
};

class TypeSweeper final : public Part {
 public:
  // All of these must outlive this object.
  TypeSweeper(Turn& turn, Replica& replica, Coordinator& coordinator, Lines& lines,
              TypeSweeperOptions options);

  // A row that is stored here, or is about to be.
  void OnCell(const Bytes& storage_key);
  void OnRow(Moment now, const Bytes& storage_key, const crdt::Row& row);
  // A deadline that was noted of a header or an element has passed for every clock. Returns whether
  // the note can go.
  bool OnDue(Moment now, const Bytes& storage_key, const crdt::Row& row, std::uint64_t due_ms);

  void FollowView(Moment now) override;
  void Tick(Moment now) override;
  Instant NextDeadline() const override {
    return counters_.empty() && ready_.empty() ? kNever : next_;
  }
  void Describe(Moment now, api::Report& report) const override;
  std::size_t waiting() const { return noted_.size() + counters_.size(); }

 private:
  struct Task {
    crdt::RowKey key;  // of the counter or the life
    std::unique_ptr<Sweep> sweep;
    std::uint64_t after = 0;  // it needs a line with a higher number
    Line line{};
    Bytes from{};  // the storage key at which its pass goes on; empty: it has not begun
  };

  crdt::PartitionKey PartitionOf(ByteView storage_key) const;
  bool MayNote(const Bytes& storage_key) const;
  void EndRest(Moment now);
  // Whether a sweep is wanted for this instant, or under way.
  bool SweepFor(const crdt::RowKey& life, std::uint64_t due_ms);
  void SweepIfOverdue(const crdt::RowKey& life, std::uint64_t due_ms);
  // Returns the latest deadline of a version in the row that has passed by this instant, or 0.
  std::uint64_t ExpiredIn(const crdt::RowKey& key, const crdt::Row& row, std::uint64_t by_ms);
  void Put(Moment now, PutOrder order);
  void LookAtCounter(const Bytes& storage_key);
  void Await(Task task);
  void OnLine(crdt::PartitionKey key, Line line);
  std::optional<Sweep::Held> HeldOf(const Task& task);
  // Whether the rows of a counter or life, from there on, are in memory. If not, they are fetched.
  bool IsInMemory(const crdt::RowKey& key, const Bytes& from, std::size_t rows);
  void Step(Moment now, Task task, std::size_t& budget);
  // False when a row cannot be read.
  bool ReadOn(Task& task, std::size_t& budget, Sweep::Writes& writes);
  void Write(Moment now, const Task& task, Sweep::Writes writes);

  Turn& turn_;
  Replica& replica_;
  Coordinator& coordinator_;
  Lines& lines_;
  TypeSweeperOptions options_;
  std::set<Bytes> counters_;  // whose cells are yet to be counted
  std::set<Bytes> noted_;     // of all tasks
  std::map<crdt::PartitionKey, std::deque<Task>> awaiting_;
  std::deque<Task> ready_;
  // Until the rest ends, these have something that cannot go yet, and these had nothing else left
  // up to an instant.
  std::set<Bytes> resting_;
  std::map<Bytes, std::uint64_t> swept_until_;
  Instant rest_ends_{};
  Instant next_{};
  ReadGate gate_;
  std::uint64_t erased_ = 0;
};

}  // namespace meridian::local
