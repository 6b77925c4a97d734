// One key at one instant: which of its rows a reader sees, and when they expire.
//
//     KeyView view(policy, now_ms);
//     view.Add(LifeElement(Kind::kSet), header)   false, and now the view knows the set's timers
//     view.Add(MemberElement("milk"), row)        false if the member has expired or was deleted
//
// A row alone does not say whether it is visible. A header holds the timers and the delete mark of
// a whole set, map or counter, a field's row holds the timers of its cells, and a fold row replaces
// a counter's old cells. All sort before the rows that they govern, so one forward pass is enough.
// Other readers call SetHeader first.
//
// Quorum requests, the sequencer, listings, garbage collection and restores all ask this class.

#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "crdt/element.h"
#include "crdt/policy.h"
#include "crdt/types/fold.h"
#include "crdt/types/header.h"
#include "crdt/types/types.h"
#include "types/field_timers.h"

namespace meridian::types {

using crdt::Kind;

// In requests and answers, a TTL or a deadline of 0 means that there is none. Redis clients get
// deadlines as signed numbers.
constexpr std::uint64_t DeadlineAfter(std::uint64_t now_ms, std::uint64_t ttl_ms) {
  return ttl_ms == 0 ? 0 : std::min<std::uint64_t>(now_ms + ttl_ms, INT64_MAX);
}

// Something in a row that nobody has deleted: a version, a cell's increments, or a fold's sum.
struct Content {
  crdt::Stamp stamp{};
  crdt::Lineage lineage{};
  std::uint64_t deadline_ms = 0;    // It expires with its key then, or at crdt::kNoDeadline.
  std::uint64_t own_expiry_ms = 0;  // This is a member's or field's own TTL.
};

struct CellState {
  // Whatever was deleted, or belongs to an earlier creation of the key, is covered here.
  crdt::Cell cell;
  // This version decides when the cell expires. It is null if the whole cell is covered.
  const crdt::Version* top = nullptr;
  bool is_visible = false;
};

// The last fold that a forward pass has met, and the last field with timers.
struct LastFold {
  Bytes counter;
  crdt::Fold fold;
  Bytes timed_field{};
  FieldTimers timers{};
};

class KeyView {
 public:
  KeyView() = default;
  KeyView(crdt::Policy policy, std::uint64_t now_ms) : policy_(policy), now_ms_(now_ms) {}

  void SetHeader(Kind kind, const crdt::Row& life) {
    life.versions.empty() ? headers_[IndexOf(kind)].reset() : SetHeader(kind, crdt::HeaderOf(life));
  }
  void SetHeader(Kind kind, crdt::Header header) {
    headers_[IndexOf(kind)] = std::make_shared<const crdt::Header>(std::move(header));
  }
  // The result is valid until this header is set again.
  const crdt::Header& HeaderOf(Kind kind) const {
    static const crdt::Header kNone;
    return headers_[IndexOf(kind)] ? *headers_[IndexOf(kind)] : kNone;
  }
  void SetNow(std::uint64_t now_ms) { now_ms_ = now_ms; }
  std::uint64_t now_ms() const { return now_ms_; }
  crdt::Type TypeOf(ByteView element) const { return crdt::TypeOf(policy_, element); }

  // Takes the key's next row in storage order, and returns whether it shows anything.
  bool Add(ByteView element, const crdt::Row& row);
  // Returns what the row that was added last holds, visible or expired.
  const std::vector<Content>& contents() const { return contents_; }
  // Does the same for a caller that keeps the state of the pass itself.
  bool Read(ByteView element, const crdt::Row& row, LastFold& last,
            std::vector<Content>& contents) const;

  // Stands for visible rows that were not added, of which this is the longest deadline.
  void AddDeadline(Kind kind, std::uint64_t deadline_ms) {
    longest_ms_[IndexOf(kind)] = std::max(longest_ms_[IndexOf(kind)], deadline_ms);
  }
  // Returns the longest TTL among the rows that were added. If none of them is visible, it returns
  // TtlMsOfEmpty.
  std::uint64_t TtlMsOf(Kind kind) const;
  // Returns the TTL that a plain write would get if nothing were visible.
  std::uint64_t TtlMsOfEmpty(Kind kind) const;
  std::uint64_t TtlMsUntil(std::uint64_t deadline_ms) const {
    return deadline_ms == crdt::kNoDeadline || deadline_ms < now_ms_ ? 0 : deadline_ms - now_ms_;
  }

  bool IsMarked(Kind kind, const crdt::Version& version) const {
    return HeaderOf(kind).deleted.Contains(version.dot);
  }
  bool HasExpired(Kind kind, crdt::Stamp stamp, crdt::Lineage lineage) const {
    return HeaderOf(kind).DeadlineOf(stamp, lineage) <= now_ms_;
  }
  // Whether a version has expired with its key, or a mark has deleted it.
  bool Hides(Kind kind, const crdt::Version& version) const {
    return IsMarked(kind, version) || HasExpired(kind, version.stamp, version.lineage);
  }
  bool HidesAny(Kind kind, const crdt::Row& row) const;
  crdt::Row WithoutHidden(Kind kind, crdt::Row row) const;
  // Takes the row of a field's value. The result is empty unless that has timers.
  FieldTimers TimersOfField(Kind kind, const crdt::Row& row) const {
    return crdt::HasValues(kind) && crdt::HasTimers(row) ? FieldTimers(WithoutHidden(kind, row))
                                                         : FieldTimers();
  }
  // The result points into `row`.
  CellState ReadCell(Kind kind, const crdt::Row& row, const FieldTimers& timers = {}) const;
  // A mark that has a version of the fold deletes what that version knew to be complete.
  crdt::Fold ReadFold(Kind kind, const crdt::Row& row) const;
  bool ShowsSum(Kind kind, const crdt::Fold& fold, const FieldTimers& timers = {}) const {
    const crdt::Stamp stamp{fold.last_ms << 16};
    return fold.HasSum() && !HasExpired(kind, stamp, fold.lineage) &&
           timers.DeadlineOf(stamp, fold.lineage) > now_ms_;
  }

 private:
  static constexpr std::size_t IndexOf(Kind kind) { return static_cast<std::size_t>(kind); }
  bool ReadValues(ByteView element, const crdt::Row& row, std::vector<Content>& contents) const;
  Content ContentOf(Kind kind, crdt::Stamp stamp, crdt::Lineage lineage) const {
    return {stamp, lineage, HeaderOf(kind).DeadlineOf(stamp, lineage)};
  }

  crdt::Policy policy_ = crdt::Policy::kSiblings;
  std::uint64_t now_ms_ = 0;
  // Most keys have no header, and a command makes and copies several views.
  std::array<std::shared_ptr<const crdt::Header>, crdt::kKindCount> headers_{};
  std::array<std::uint64_t, crdt::kKindCount> longest_ms_{};
  LastFold last_fold_;
  std::vector<Content> contents_;
};

}  // namespace meridian::types
