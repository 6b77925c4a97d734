// What a write stores, given what its writer knows of the key. Both executors use these rules.
//
//     const WriteRules rules(view, Kind::kSet);
//     const Stamp stamp = a stamp above rules.FloorOf(extent);
//     write the member with rules.Inherit(extent, stamp, Writer::kPlain)
//
// docs/adr/0039-eras.md has the reasons.

#pragma once

#include <functional>

#include "crdt/types/new_end.h"
#include "types/extent.h"
#include "types/key_view.h"

namespace meridian::types {

enum class Writer : std::uint8_t {
  kPlain,      // It may lack rows, so it cannot know that it creates the key.
  kSequencer,  // It has all that its region has acknowledged.
};

// A change of a whole set, map or counter, or of a value's TTL.
struct HeaderEdit {
  Extent extent{};
  bool deletes = false;
  std::uint64_t deadline_ms = 0;  // Unless it deletes, this is the new deadline, or 0 for none.
  crdt::SeenVector deleted{};     // The mark hides these.
};

// What a request to change a TTL comes to.
enum class ExpiryChange : std::uint8_t { kNoKey, kRuleNotMet, kChanged };

Extent ExtentOfValue(const crdt::Row& row, std::uint64_t now_ms);

class WriteRules {
 public:
  // `view` must outlive this object. For a value, its header is what crdt::TimersOf returns.
  // A write into a field's cell needs the field's timers.
  WriteRules(const KeyView& view, Kind kind, FieldTimers timers = {})
      : view_(view), kind_(kind), timers_(std::move(timers)) {}

  // A write must be stamped above this, or a slow clock would put it into an earlier creation.
  crdt::Stamp FloorOf(const Extent& extent) const {
    return std::max(header().Latest(), extent.latest);
  }
  crdt::Lineage Inherit(const Extent& extent, crdt::Stamp stamp, Writer writer) const;
  // Returns the `began_ms` of an increment, with which it ends by a TTL that its writer has not
  // heard of. Its reply is not 1, so its client sets no TTL itself. This needs
  // Capability::kCommutingUpdates.
  std::uint64_t BeginningOf(const Extent& extent, crdt::Lineage lineage) const;

  // Returns the row in which an owner counts. `element` is its first; an expired one is kept for as
  // long as possible, because another region may have lengthened the TTL in time.
  // The rows that `find` returns must last until this does.
  Bytes OwnCellOf(Bytes element, const std::function<const crdt::Row&(const Bytes&)>& find) const;
  // Returns the cell's next version, without a dot.
  crdt::Version CellAfter(const crdt::Row& held, crdt::CellWrite write, crdt::Stamp stamp,
                          crdt::Lineage lineage) const;

  // With `if_empty`, a new TTL applies only to an empty set, map or counter.
  ExpiryChange JudgeExpiry(const Extent& extent, const crdt::NewEnd& end, bool if_empty) const;
  // An empty key forgets its TTL by a mark, so that concurrent writes keep theirs.
  static HeaderEdit EditForExpiry(const Extent& extent, std::uint64_t deadline_ms) {
    return {extent, !extent.exists && deadline_ms == 0, deadline_ms};
  }
  // Whether a delete of the whole has to write the header.
  bool NeedsMark(const Extent& extent) const {
    return extent.holds_any || view_.TtlMsOfEmpty(kind_) != 0;
  }
  // Returns the header's next version, without a dot. It replaces all earlier ones.
  crdt::Version HeaderAfter(const HeaderEdit& edit, crdt::Stamp stamp) const;

 private:
  const crdt::Header& header() const { return view_.HeaderOf(kind_); }

  const KeyView& view_;
  Kind kind_;
  FieldTimers timers_;
};

// A mark deletes a large map's counters without writing their rows. If a concurrent write replaces
// such a row, the delete must be written into it after all. These return that write, if any.
std::optional<crdt::CellWrite> MissingCover(const KeyView& view, const crdt::Row& before,
                                            const crdt::Row& after);
std::optional<crdt::Fold> MissingFoldDelete(const KeyView& view, const crdt::Row& before,
                                            const crdt::Row& after);

}  // namespace meridian::types
