// Builds the summary of a set, map or counter, and follows changes of its rows, header and clock.
//
//     Tally tally(view, Kind::kSet);
//     for each row:  tally.Add(element, row);
//     tally.Replace(element, before, after, scan)     +1, 0 or -1 members
//     tally.AdvanceTo(now_ms)                         false: a part has expired, so count again
//
// A mark or a deadline that affects everything, or nothing, costs constant time.

#pragma once

#include <functional>
#include <optional>

#include "base/ranking.h"
#include "types/element_range.h"
#include "types/key_view.h"
#include "types/sorted_set.h"
#include "types/summary.h"

namespace meridian::types {

using RowVisitor = std::function<bool(ByteView element, const crdt::Row& row)>;
using RowScanner = std::function<void(const ElementRange& range, const RowVisitor& visit)>;

// Returns the element of the member, field or counter that a row belongs to.
ByteView EntryOf(ByteView element);

class Tally {
 public:
  // `view` has the header. The tally begins empty, as of the view's instant.
  Tally(KeyView view, Kind kind);
  Tally(KeyView view, Kind kind, Summary summary);

  // Takes the next row in storage order. Returns true if it is the first visible one of its entry.
  bool Add(ByteView element, const crdt::Row& row);
  // Accounts for deleted cells that were not added. Both figures are of all rows.
  void SetTotals(std::uint64_t rows, crdt::Stamp latest) {
    summary_.rows = rows;
    summary_.latest = latest;
    summary_.has_cells = true;
  }

  // If this returns false, the summary stays true of its earlier instant.
  bool AdvanceTo(std::uint64_t now_ms);
  // Whether only members' own TTLs may have changed anything by then.
  bool KeepsExtentAt(std::uint64_t now_ms) const;

  // If any of the next three fails, the tally is worthless.

  // Returns the change of the count. `scan` shows the key's rows as they are before this change.
  std::optional<int> Replace(ByteView element, const crdt::Row& before, const crdt::Row& after,
                             const RowScanner& scan);
  // Does the same for a tally of one counter's cells alone, and reads no other row.
  bool ReplaceCell(ByteView element, const crdt::Row& before, const crdt::Row& after);
  // `seen` has the dots of all rows that were counted.
  bool SetHeader(const crdt::Row& life, const crdt::SeenVector& seen);

  // Returns the dots with which a mark hides everything. `seen` is as above.
  crdt::SeenVector DotsIn(const crdt::SeenVector& seen) const;
  // Says that the mark in this header hides everything.
  void SetDeleted(const crdt::Row& life);

  const Summary& summary() const { return summary_; }
  const KeyView& view() const { return view_; }
  // These are the changes to a sorted set's scores that nobody has moved into an index yet. They
  // are whole in a tally that began empty.
  ScoreChanges& scores() { return scores_; }
  const ScoreChanges& scores() const { return scores_; }

 private:
  bool CountIn(ByteView element, const crdt::Row& row, LastFold& last);
  bool CountOut(ByteView element, const crdt::Row& row, LastFold& last);
  // Adds the other rows of the entry that decide what the change does. Returns false if there are
  // too many.
  bool ReadEntry(ByteView element, const crdt::Row& after, const RowScanner& scan,
                 std::map<Bytes, crdt::Row>& rows);
  // Returns the share of the row that was read last in the summary's print.
  std::uint64_t PrintOf(ByteView element, const crdt::Row& row) const;
  void AddScore(ByteView element, const crdt::Row& row);
  // `rows` are all rows of one member, as they are before the change.
  void ReplaceScore(ByteView element, const crdt::Row& after,
                    const std::map<Bytes, crdt::Row>& rows);
  // Tidies up after a replacement. Returns false if the longest deadline is no longer known.
  bool Settle();
  void ExpireAll(std::uint64_t last_ms);
  void ForgetVisible();

  KeyView view_;
  Kind kind_;
  Summary summary_;
  LastFold last_fold_;
  Bytes last_counted_;
  Bytes last_visible_;  // ReadEntry has found this cell visible, and looks there first next time.
  std::vector<Content> contents_;
  ScoreChanges scores_;
  Bytes last_scored_;  // This is the member that Add has met last.
  Score last_score_;
  bool is_broken_ = false;  // More was counted out than in.
};

}  // namespace meridian::types
