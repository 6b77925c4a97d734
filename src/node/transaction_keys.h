// What one run of a transaction knows of whole sets, maps and counters, its own writes included.
//
//     keys.GlanceAt(key, Kind::kSet)      enough for a write; it seldom has to wait
//     keys.SizeOf(key, Kind::kSet)        exact
//
// A small key is read. A large one has a summary at the sequencer. If that has to be made first,
// the run counts for nothing and is repeated later. Format 2 has no summaries, and reads instead.

#pragma once

#include <map>
#include <optional>
#include <set>

#include "base/random.h"
#include "node/transaction_rows.h"
#include "types/tally.h"

namespace meridian::node {

class TransactionKeys {
 public:
  using Kind = crdt::Kind;

  // `rows` must outlive this object. A run that `has_waited` takes the summary that it waited for,
  // even if a member's own TTL has passed since.
  TransactionKeys(crdt::Policy policy, std::uint64_t now_ms, TransactionRows& rows, bool has_waited)
      : policy_(policy), now_ms_(now_ms), rows_(rows), has_waited_(has_waited) {}

  // The view holds the kind's header as it is now. For a value, that is what its timers say.
  types::KeyView ViewOf(const crdt::RowKey& key, Kind kind);
  // Whether the key has any row besides that of its value.
  bool HasElements(const crdt::RowKey& key);
  // It says for sure whether the key exists. Its eras and deadline may be those of a few rows.
  types::Extent GlanceAt(const crdt::RowKey& key, Kind kind) { return Glance(key, kind).extent; }
  types::Extent ExtentOf(const crdt::RowKey& key, Kind kind);
  std::uint64_t SizeOf(const crdt::RowKey& key, Kind kind);
  // Returns a number that changes with every write to a large set or map, and nothing for a small
  // one.
  std::optional<std::uint64_t> PrintOfLarge(const crdt::RowKey& key, Kind kind);
  // Returns the element of a visible member or field, each with the same chance.
  std::optional<Bytes> Draw(const crdt::RowKey& key, Kind kind, Random& random);
  // Requires format 3. The result is valid until anything else is called.
  Ranking RankingOf(const crdt::RowKey& key);
  // Visits rows of a set or map in order, but may step over entries that show nothing.
  void ScanVisible(const crdt::RowKey& key, Kind kind, types::ElementRange range,
                   const types::RowVisitor& visit);

  void Write(const crdt::RowKey& key, crdt::Version version);
  // Returns the dots for a mark if a set or map is too large to be deleted row by row.
  std::optional<crdt::SeenVector> MarkFor(const crdt::RowKey& key, Kind kind);
  // Writes the header with that mark. Requires that this run has left nothing visible of its own.
  void WriteMark(const crdt::RowKey& life, crdt::Version version);
  // Whether a map has counters, and so few rows that a delete can afford to look for them.
  bool IsWorthSearchingForCells(const crdt::RowKey& key, Kind kind);

  bool waits() const { return waits_; }

 private:
  struct Glanced {
    types::Extent extent;
    bool is_complete = false;
  };
  struct Known {
    std::optional<types::Tally> tally{};
    bool has_written = false;
    bool is_spoiled = false;  // The tally could not follow this run's own writes.
  };

  Known& Open(const crdt::RowKey& key, Kind kind);
  bool IsCurrent(const Known& known) const {
    return known.tally && known.tally->summary().as_of_ms == now_ms_;
  }
  // Returns whether it has read all rows. It may stop at the first visible one.
  bool ReadInto(types::Tally& tally, const crdt::RowKey& key, Kind kind, std::size_t rows_max,
                bool until_visible);
  Glanced Glance(const crdt::RowKey& key, Kind kind);
  // These two return null if the run has to wait.
  const types::Tally* Exact(const crdt::RowKey& key, Kind kind);
  const local::MemberIndex* IndexOf(const crdt::RowKey& key, Kind kind);
  // Returns the entries that this run, or an earlier one of its batch, has written.
  std::set<Bytes> WrittenEntries(const crdt::RowKey& key, Kind kind) const;
  // Reads the key up to the visible entry of this rank.
  std::optional<Bytes> EntryAt(const crdt::RowKey& key, Kind kind, std::uint64_t rank);
  bool IsVisible(const crdt::RowKey& key, Kind kind, const Bytes& entry);
  std::size_t SmallRows() const;

  crdt::Policy policy_;
  std::uint64_t now_ms_;
  TransactionRows& rows_;
  bool has_waited_;
  std::map<std::pair<Bytes, Kind>, Known> known_;
  bool waits_ = false;
};

}  // namespace meridian::node
