// What one run of a transaction knows of a key's whole collections and counter, its own writes
// included.
//
//     tallies.GlanceAt(Kind::kSet)      enough for a write; it seldom has to wait
//     tallies.SizeOf(Kind::kSet)        exact
//
// A small key is read. A large one has a summary at the sequencer. If that has to be made first,
// the run counts for nothing and is repeated later.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "base/random.h"
#include "node/transactions/transaction_rows.h"
#include "types/counter_tally.h"

namespace meridian::node {

class TransactionTallies {
 public:
  using Kind = crdt::Kind;
  // Takes the sum of all cells of the entry whose row was visited last, in place of the rest.
  using SumVisit = std::function<void(const types::CounterTally&)>;

  // `rows` must outlive this object.
  explicit TransactionTallies(TransactionRows& rows) : rows_(rows), run_(rows.run()) {}

  // It says for sure whether the key exists. Its eras and deadline may be those of a few rows.
  types::Extent GlanceAt(Kind kind) { return Glance(kind).extent; }
  types::Extent ExtentOf(Kind kind);
  std::uint64_t SizeOf(Kind kind);
  // Returns a number that changes with every write to a large set or map, and nothing for a small
  // one.
  std::optional<std::uint64_t> PrintOfLarge(Kind kind);
  // Does the same for the key's own counter.
  std::optional<std::uint64_t> PrintOfLargeCounter();
  // Returns the element of a visible member or field, each with the same chance.
  std::optional<Bytes> Draw(Kind kind, Random& random);
  // The result is valid until anything else is called.
  Ranking RankingOf();
  // Visits the rows of a collection in order, but may step over entries that show nothing.
  void ScanVisible(Kind kind, RowVisit visit, const SumVisit& take_sum);
  // Visits the rows of a counter, member or field in order. If it has many cells whose sum is
  // known, this stops early and returns that.
  std::optional<types::CounterTally> ScanOrSum(ByteView entry, RowVisit visit);
  // Visits the rows of the range in order, but may step over deleted cells.
  void ScanLive(const types::ElementRange& range, RowVisit visit);

  void Write(ByteView element, crdt::Version version);
  // Returns the dots for a mark if a set or map is too large to be deleted row by row.
  std::optional<crdt::SeenVector> MarkFor(Kind kind);
  // Writes the header with that mark. Requires that this run has left nothing visible of its own.
  void WriteMark(Kind kind, crdt::Version version);
  // Whether a map has counters, and so few rows that a delete can afford to look for them.
  bool IsWorthSearchingForCells(Kind kind);
  bool MayHaveCells(Kind kind);

 private:
  struct Glanced {
    types::Extent extent;
    bool is_complete = false;
  };
  struct Known {
    std::optional<types::Tally> tally{};
    bool has_written = false;
    bool is_spoiled = false;  // The tally could not follow this run's own writes.
    bool is_read = false;     // The tally was made from the rows, and not from a summary.
  };

  Known& Open(Kind kind);
  bool IsCurrent(const Known& known) const {
    return known.tally && known.tally->summary().as_of_ms == run_.now_ms();
  }
  // Returns whether it has read all rows. It may stop at the first visible one.
  bool ReadInto(types::Tally& tally, Kind kind, std::size_t rows_max, bool until_visible);
  // Whether the collection's values are small enough for a run to read them all.
  bool CanReadAll(Kind kind, std::size_t rows_max);
  Glanced Glance(Kind kind);
  types::Extent ExtentOfCounter();
  // Returns the sum of the stored cells, or null.
  const types::CounterTally* CountCells(const Bytes& counter);
  std::optional<types::CounterTally> SumOf(const Bytes& counter);
  // In these two, `written` are the cells that have changed since the stored sum.
  bool BringUpToDate(types::CounterTally& sum, Kind kind, const std::set<Bytes>& written);
  std::optional<types::CounterTally> SumOfLiveCells(const Bytes& counter,
                                                    const std::set<Bytes>& written);
  // Asks `stops` about each entry that turns out to have many cells, which is then in `entry`.
  // Returns whether that has ended the scan.
  template <class Stops>
  bool ScanUntil(ByteView from, ByteView to, RowVisit visit, ByteView& entry, const Stops& stops);
  // Stops in the first entry that has many cells whose sum is known, and names it in `entry`.
  std::optional<types::CounterTally> ScanUntilSum(ByteView from, ByteView to, RowVisit visit,
                                                  ByteView& entry);
  void ScanEntries(Bytes from, ByteView to, RowVisit visit, const SumVisit& take_sum);
  // These two return null if the run has to wait.
  const types::Tally* Exact(Kind kind);
  const local::MemberIndex* IndexOf(Kind kind);
  // These return what this run, or an earlier one of its batch, has written.
  std::set<Bytes> WrittenElements(Kind kind, const types::ElementRange& range) const;
  std::set<Bytes> WrittenEntries(Kind kind) const;
  // Reads the key up to the visible entry of this rank.
  std::optional<Bytes> EntryAt(Kind kind, std::uint64_t rank);
  bool IsVisible(Kind kind, const Bytes& entry);
  std::size_t SmallRows() const { return run_.copy.stored().options().small_rows; }

  TransactionRows& rows_;
  TransactionRun& run_;
  std::map<Kind, Known> known_;
};

}  // namespace meridian::node
