// The partition logs of a node and the seen vectors they add up to.
//
//     log row   placement (2) | partition (2) | actor (8) | sequence (8)  ->  which row
//     meta row  "seen" | placement (2) | partition (2)                    ->  seen vector,
//                                                                             checkpoint
//
// A log row says that a dot was applied here, and to which row. It holds no value: what is shipped
// is the present state of the row, so several mutations of a hot key become one. Seen vectors live
// in memory, and checkpoints spare the next start reading most of the log. Log rows and checkpoints
// are written in the same batch as the data that they describe, so log, vector and data agree after
// a crash.
//
// The log rows of mutations that were overwritten go once nobody needs them (local/collection), and
// those of deletes go with the rows that they leave. What stays of such a mutation is its place in
// the seen vector: a dot that is in the last checkpoint and has no log row shows nothing anywhere,
// and everybody knows that.

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "base/turn.h"
#include "crdt/row_update.h"
#include "crdt/seen_vector.h"
#include "local/replica/note_budget.h"
#include "local/replica/seen_snapshot.h"
#include "local/replica/slot_changes.h"
#include "topology/ring.h"

namespace meridian::local {

// An observer that keeps something derived from the partition's rows, such as Merkle trees. Its
// checkpoint is written in the same batch as the log's, and the tail of the log names the rows that
// have changed since then.
class LogFollower {
 public:
  virtual ~LogFollower() = default;
  // Called while loading, with the digest of the seen vector in the partition's checkpoint. Returns
  // false if the observer's own checkpoint does not belong to it, so that a new one is needed.
  virtual bool OnCheckpointRead(crdt::PartitionKey key, std::uint64_t digest) = 0;
  // Called while loading, for each row that has taken a dot since the checkpoint. An empty key
  // stands for a log row that cannot be read.
  virtual void OnTail(crdt::PartitionKey key, ByteView storage_key) = 0;
  // A checkpoint is being written in this turn.
  virtual void OnCheckpoint(crdt::PartitionKey key, std::uint64_t digest) = 0;
  // Whether a checkpoint is due even if no dot has been logged since the last one.
  virtual bool WantsCheckpoint(crdt::PartitionKey key) const = 0;
};

// Why a log row points at a row that is not stored.
enum class RowAbsence : std::uint8_t { kCollected, kLost, kUnknown };

class PartitionLog {
 public:
  using AskAbsence = std::function<RowAbsence(crdt::PartitionKey key, ByteView storage_key)>;

  // All of these must outlive this object. The follower may be null. Without `ask_absence` every
  // absent row counts as lost.
  PartitionLog(const topology::Ring& ring, Turn& turn, LogFollower* follower = nullptr,
               AskAbsence ask_absence = {});

  // Followers are told in the order in which they were given. This one must outlive this object.
  void AddFollower(LogFollower& follower) { followers_.push_back(&follower); }
  // Reads the checkpoints and the tails of the logs. Call this once, before anything else.
  void Load();

  // The partitions whose rows are kept here, ascending. At first these are the ones that are
  // written to this node.
  const std::vector<crdt::PartitionKey>& partitions() const { return keys_; }
  bool Holds(crdt::PartitionKey key) const { return Find(key) != nullptr; }

  // Begins to keep one more partition, with what the disk has of it, or empty if its data is being
  // erased in this turn. Does nothing if the partition is kept already.
  void Add(crdt::PartitionKey key, bool from_nothing = false);
  // Stops keeping the partition. The caller erases its rows, log and checkpoint.
  void Forget(crdt::PartitionKey key);

  // Requires Holds(key), as do all below.
  const crdt::SeenVector& Seen(crdt::PartitionKey key) const { return At(key).Seen(); }
  bool HasSeen(crdt::PartitionKey key, const crdt::Dot& dot) const;
  std::uint64_t Digest(crdt::PartitionKey key) const;

  // Marks the dot as applied to the row and logs it. Returns false, and does nothing, if the dot
  // was marked before.
  bool Record(crdt::PartitionKey key, const crdt::Dot& dot, ByteView storage_key);

  // A page's dots are scattered, and inserting each into a vector with many gaps would move much of
  // it. While one of these lives, Record gathers them. They are merged when the vector is read.
  class ScatteredDots {
   public:
    explicit ScatteredDots(PartitionLog& log) : log_(log) { log_.gathers_ = true; }
    ~ScatteredDots() { log_.gathers_ = false; }
    ScatteredDots(const ScatteredDots&) = delete;
    ScatteredDots& operator=(const ScatteredDots&) = delete;

   private:
    PartitionLog& log_;
  };

  // Counts the changes of all vectors, including the loading of one. ChangedAt is this count at a
  // partition's last change, and 0 while the partition is empty.
  std::uint64_t changes() const { return changes_; }
  // That count when a partition was last forgotten.
  std::uint64_t forgotten_at() const { return forgotten_at_; }
  std::uint64_t ChangedAt(crdt::PartitionKey key) const { return At(key).changed_at; }

  // This actor mints the partition's ordered dots at present, so they are no changes of a slot.
  void SetOrderedActor(crdt::PartitionKey key, Actor actor) { At(key).ordered_actor = actor; }
  Actor OrderedActorOf(crdt::PartitionKey key) const { return At(key).ordered_actor; }
  const SlotChanges& slots() const { return slots_; }

  // An incomplete partition lacks rows that other nodes believe this node to hold: it takes writes
  // but must not be read from (rule 9). The mark survives restarts. MarkFilled counts as a change,
  // so that whoever follows the partition looks at it again. IsIncomplete is false for a partition
  // that is not held here.
  void MarkIncomplete(crdt::PartitionKey key);
  void MarkFilled(crdt::PartitionKey key);
  bool IsIncomplete(crdt::PartitionKey key) const {
    const State* state = Find(key);
    return state != nullptr && state->filling;
  }
  bool HoldsAllOf(crdt::PartitionKey key) const {
    const State* state = Find(key);
    return state != nullptr && !state->filling;
  }

  // Its row does not show this dot, which is logged here: the log row may go one day.
  void NoteOverwritten(crdt::PartitionKey key, const crdt::Dot& dot);
  // With this dot its row came to show nothing that is live: the row may go one day, too.
  void NoteDead(crdt::PartitionKey key, const crdt::Dot& dot);
  struct Overwritten {
    std::vector<crdt::Dot> dots;
    std::vector<crdt::Dot> dead;
    bool is_all = true;    // false: more were than are kept in mind, and only the log knows them
    bool is_anew = false;  // what was noted before the last call is void
  };
  // Those that were noted since the last call.
  Overwritten TakeOverwritten(crdt::PartitionKey key) {
    return std::exchange(At(key).overwritten, {});
  }
  std::vector<crdt::Dot> TakeDead(crdt::PartitionKey key) {
    return std::exchange(At(key).overwritten.dead, {});
  }
  const Overwritten& NotedOverwritten(crdt::PartitionKey key) const { return At(key).overwritten; }
  // A row may show again what it did not show.
  void DoubtOverwritten(crdt::PartitionKey key) { At(key).overwritten = {{}, {}, false, true}; }
  // Erases the log rows of the last of these dots, at most `most`, and takes them off the list. No
  // dot is erased before a checkpoint on disk has it; such ones stay on the list.
  std::size_t Trim(crdt::PartitionKey key, std::vector<crdt::Dot>& dots, std::size_t most);
  // Whether the dot's log row may be erased: a checkpoint on disk has it.
  bool MayTrim(crdt::PartitionKey key, const crdt::Dot& dot) const {
    const State& state = At(key);
    return HasCheckpoint(state) && state.checkpoint.Contains(dot);
  }
  // The dots that MayTrim is true for; null if there are none yet.
  const crdt::SeenVector* CheckpointOf(crdt::PartitionKey key) const {
    return HasCheckpoint(At(key)) ? &At(key).checkpoint : nullptr;
  }
  // Why the row of this logged dot is not stored. After kUnknown, ask again in a later turn.
  RowAbsence WhyAbsent(crdt::PartitionKey key, ByteView storage_key, const crdt::Dot& dot) const;
  // Its row shows the dot again, which was seen before: what is shown has a log row.
  void LogAgain(crdt::PartitionKey key, const crdt::Dot& dot, ByteView storage_key);

  // The stable cut, as far as this node was told: everybody holds these dots. Whatever was
  // collected here lies below it. Empty after a start.
  const crdt::SeenVector& Cut(crdt::PartitionKey key) const { return At(key).cut; }
  // With it comes a moment that every replica's clock has passed, in milliseconds since 1970.
  std::uint64_t PassedMs(crdt::PartitionKey key) const { return At(key).passed_ms; }
  void RaiseCut(crdt::PartitionKey key, const crdt::SeenVector& cut, std::uint64_t passed_ms) {
    State& state = At(key);
    state.cut.Merge(cut);
    state.passed_ms = std::max(state.passed_ms, passed_ms);
    RaiseFloor(key, cut);
  }
  // What the lines of this node have proved (local/collection/lines.h): it has every write that was
  // made without knowing of these dots, or before a clock showed that moment. Empty after a start.
  struct Settled {
    SeenSnapshot seen;
    std::uint64_t passed_ms = 0;
  };
  const Settled& SettledOf(crdt::PartitionKey key) const { return At(key).settled; }
  void Settle(crdt::PartitionKey key, Settled settled) { At(key).settled = std::move(settled); }
  // Every cut that has shaped this copy: its own, and those of the nodes that filled it. A replica
  // that has not seen all of it may show what was deleted and collected. It survives restarts.
  const crdt::SeenVector& Floor(crdt::PartitionKey key) const { return At(key).floor; }
  void RaiseFloor(crdt::PartitionKey key, const crdt::SeenVector& floor);
  // Log rows of all partitions that lie above their floors, and so cannot be trimmed yet.
  struct Untrimmed {
    std::uint64_t rows = 0;
    std::uint64_t bytes = 0;  // before compression, judged by those logged since the start
  };
  Untrimmed AboveFloors() const;
  // Marks as seen what was trimmed elsewhere. No log rows speak of it, so a checkpoint is written.
  // Requires that this copy shows nothing that these dots replaced (local/transfer/fill_pass.h).
  void TakeTrimmed(crdt::PartitionKey key, const crdt::SeenVector& trimmed);

  // Writes the vectors that have changed since the last checkpoint, for every `parts`-th partition
  // from `part` on, so that a timer can spread the work.
  void Checkpoint(std::size_t part = 0, std::size_t parts = 1);

  struct Slice {
    std::vector<crdt::RowUpdate> rows;
    std::size_t bytes = 0;       // of `rows`, roughly
    std::uint64_t dangling = 0;  // dots whose data row is lost: not in `rows`, counted
    bool more = false;           // a limit was reached before all wanted dots were read
    std::vector<crdt::PartitionSeen> trimmed;  // wanted dots that nobody needs any more
    std::size_t missed_bytes = 0;  // This estimates the rows that a rehearsal has missed.
  };
  static constexpr std::size_t kDotsPerRead = 4096;
  NoteBudget& note_budget() { return note_budget_; }
  // Appends the rows of the wanted dots that are logged here, until the slice has about
  // `bytes_max`. At most `dots_max` dots are looked at in one step, which bounds the memory. If the
  // log rows of a whole step are dangling, the next step follows, at most eight times, so that rows
  // behind missing ones are found.
  void Read(crdt::PartitionKey key, const crdt::SeenVector& wanted, std::size_t bytes_max,
            Slice& slice, std::size_t dots_max = kDotsPerRead) const;
  // A trimmed one among the first `budget` of these dots that lie below the floor.
  std::optional<crdt::Dot> FirstTrimmed(crdt::PartitionKey key, const crdt::SeenVector& wanted,
                                        std::size_t budget = kDotsPerRead) const;

 private:
  struct State {
    crdt::SeenVector& Seen() const {
      if (!gathered.empty()) merged.Merge(std::exchange(gathered, {}));
      return merged;
    }

    mutable crdt::SeenVector merged;
    mutable crdt::SeenVector gathered;
    std::uint64_t changed_at = 0;
    std::uint64_t checkpointed_at = 0;
    bool filling = false;
    Actor ordered_actor;
    mutable std::uint64_t digest = 0;
    mutable std::uint64_t digest_at = UINT64_MAX;  // `changed_at` when it was computed
    crdt::SeenVector checkpoint;  // the last one: all of it is logged on disk, or was trimmed
    BatchId checkpoint_in;        // the batch that has it
    crdt::SeenVector cut;
    crdt::SeenVector floor;
    std::uint64_t passed_ms = 0;
    Settled settled;
    Overwritten overwritten;
  };
  struct Logged;
  const State* Find(crdt::PartitionKey key) const {
    // That is its place at a node that holds all partitions of the first placement.
    const std::size_t likely = key.partition.value;
    return likely < keys_.size() && keys_[likely] == key ? &states_[likely] : Search(key);
  }
  [[gnu::noinline]] const State* Search(crdt::PartitionKey key) const;
  const State& At(crdt::PartitionKey key) const;
  State& At(crdt::PartitionKey key) { return const_cast<State&>(std::as_const(*this).At(key)); }
  void LoadOne(crdt::PartitionKey key, State& state);
  // Whether the log had dots that are not in the checkpoint.
  bool LoadTail(crdt::PartitionKey key, State& state);
  void AppendRows(crdt::PartitionKey key, const Logged& logged, std::size_t bytes_max,
                  Slice& slice) const;
  // Returns false if it is not known yet why the row is absent.
  bool AppendAbsent(crdt::PartitionKey key, ByteView storage_key,
                    const std::vector<crdt::Dot>& dots, Slice& slice) const;
  void WriteCheckpoint(crdt::PartitionKey key, State& state);
  // Whether the last checkpoint is on disk, and with it the log rows that it stands for.
  bool HasCheckpoint(const State& state) const { return state.checkpoint_in < turn_.Open(); }

  Turn& turn_;
  RegionId region_;
  SlotChanges slots_;
  NoteBudget note_budget_;
  std::vector<LogFollower*> followers_;
  AskAbsence ask_absence_;
  std::vector<crdt::PartitionKey> keys_;  // ascending
  std::vector<State> states_;             // of keys_
  std::uint64_t changes_ = 0;
  std::uint64_t forgotten_at_ = 0;
  Untrimmed logged_;  // since the start
  bool loaded_ = false;
  bool gathers_ = false;
};

}  // namespace meridian::local
