// Takes away what deletes leave behind: tombstones, and rows that show nothing any more.
//
//     milk  {A:7}  [A:7 deleted]        the stable cut holds A:1 .. A:7
//     (nothing)                         and no log row of it
//
// A tombstone is there for those who may still show what it deleted. When everybody holds all that
// a row was made of, nobody does. "All" means every mutation that the row's context claims, not
// only the last of each actor: one that is still on its way to somebody would live there for ever.
// From then on a late copy is kept out by the seen vector, which remembers every dot.
//
// What has expired goes like what was deleted, once every replica's clock has passed the instant: a
// clock that is hours ahead takes nothing away that others still show.
//
// Under `lww` an expired value must also outlast every older write that is still on its way here,
// because that would be shown in its place. So it waits for a line (lines.h) as well.
//
// Each replica decides by itself, and nothing is sent.

#pragma once

#include <functional>
#include <vector>

#include "local/replica/log_keys.h"
#include "local/replica/replica.h"

namespace meridian::local {

struct RowCollectorFigures {
  std::uint64_t rows = 0;        // that are gone
  std::uint64_t tombstones = 0;  // with them, or from rows that show something else
  std::uint64_t expired = 0;     // versions
};

class RowCollector {
 public:
  // Both must outlive this object.
  RowCollector(Turn& turn, Replica& replica) : turn_(turn), replica_(replica) {}

  // Looks at the rows of the last of these dots, at most `budget`, which is reduced. Takes them off
  // the list, but for those that no checkpoint has yet. Dots whose rows have to stay until the cut
  // has grown are added to `held`.
  void Collect(crdt::PartitionKey key, std::vector<crdt::Dot>& dead, std::size_t& budget,
               std::vector<crdt::Dot>& held);

  // Takes versions out of their rows that have expired for everybody, in the order of their ends.
  // Looks at `budget` of them at most, which is reduced, from the note `from` on. Moves `from`
  // behind what it has looked at, and clears it at the end of all.
  void HideExpired(crdt::PartitionKey key, Bytes& from, std::size_t& budget);

  // Under `lww` an expired value stays as long as there are others that it has won against: they
  // would be shown again. So does the life of a set, map or counter. Is called with such rows, so
  // that what they hide is deleted.
  using OnHiding = std::function<void(const Bytes& storage_key, const crdt::Row& row)>;
  void Watch(OnHiding on_hiding) { on_hiding_ = std::move(on_hiding); }

  // Is called when a timer, a mark or a carried deadline of a row is due, or a value's own TTL
  // beside timers. Returns whether the note of it can go.
  using OnDue =
      std::function<bool(const Bytes& storage_key, const crdt::Row& row, std::uint64_t due_ms)>;
  void WatchDeadlines(OnDue on_due) { on_due_ = std::move(on_due); }
  // Is called with partitions whose expired values wait for a line.
  using WantLine = std::function<void(crdt::PartitionKey key)>;
  void OnLineWanted(WantLine want_line) { want_line_ = std::move(want_line); }

  // Rows that are not in memory are left for a later call, which is due when this gate wakes.
  ReadGate& gate() { return gate_; }
  const ReadGate& gate() const { return gate_; }
  // Returns how much of the budgets has gone to such rows since the last call.
  std::size_t TakeDeferred() { return std::exchange(deferred_, 0); }

  const RowCollectorFigures& figures() const { return figures_; }

 private:
  enum class Fate {
    kDone,
    kEarly,  // no checkpoint has all of it yet
    kHeld,   // somebody may still lack something of it
    kCold,   // It is not in memory.
  };
  Fate CollectOne(crdt::PartitionKey key, const crdt::Dot& dot);
  Fate FateOf(crdt::PartitionKey key, const crdt::Row& row) const;
  void Erase(crdt::PartitionKey key, const Bytes& storage_key, const crdt::Row& row);
  // Makes the reads that work on the row will make, and returns its bytes.
  std::optional<Bytes> Fetch(const Bytes& storage_key);
  Fate HideOne(crdt::PartitionKey key, const Expiry& expiry, const Bytes& storage_key);
  // False when it has to stay until the cut has grown.
  bool HideIn(crdt::PartitionKey key, const Expiry& expiry, const Bytes& storage_key,
              const std::optional<Bytes>& stored);
  // These take expired versions out of the stored row and of `row`. They return false if one has to
  // stay for now.
  bool HideBesideTimers(crdt::PartitionKey key, const Bytes& storage_key, crdt::Row& row);
  bool HideVersion(crdt::PartitionKey key, const Bytes& storage_key, crdt::Row& row,
                   const crdt::Dot& dot);
  // Whether the note alone shows that its value has to stay until another line is drawn.
  bool NeedsLaterLine(crdt::PartitionKey key, const Expiry& expiry, const Bytes& storage_key) const;
  // Whether every write that this version would win against has arrived, and with
  // `may_get_timers` every timer that was begun in time. If not, asks for a line.
  bool HasAllLosers(crdt::PartitionKey key, const crdt::Version& version, bool may_get_timers);

  Turn& turn_;
  Replica& replica_;
  OnHiding on_hiding_;
  OnDue on_due_;
  WantLine want_line_;
  bool awaits_line_ = false;  // A value of the present page has asked for one.
  ReadGate gate_;
  std::size_t deferred_ = 0;
  RowCollectorFigures figures_;
};

}  // namespace meridian::local
