// One key at one instant: which of its rows a reader sees, and when they expire.
//
//     KeyView view(policy, now_ms);
//     view.Add(LifeElement(Kind::kSet), life)     false, and now the view knows the set's TTL
//     view.Add(MemberElement("milk"), row)        false if the set has expired since it was added
//
// A row alone does not say whether it is visible. A life row holds the expiry of a whole set, map
// or counter, and a fold row replaces a counter's old cells. Both sort before the rows that they
// govern, so one forward pass is enough. Other readers call SetLife first.
//
// Quorum requests, the sequencer, listings and restores all ask this class.

#pragma once

#include <array>
#include <cstdint>

#include "crdt/element.h"
#include "crdt/policy.h"
#include "crdt/types/fold.h"
#include "crdt/types/life.h"
#include "crdt/types/new_end.h"
#include "crdt/types/types.h"

namespace meridian::types {

using crdt::Kind;

// What a request to change a TTL comes to.
enum class ExpiryChange : std::uint8_t { kNoKey, kRuleNotMet, kChanged };

// Deadlines are milliseconds since 1970. A TTL or a deadline of 0 means that there is none.
constexpr std::uint64_t DeadlineAfter(std::uint64_t now_ms, std::uint64_t ttl_ms) {
  return ttl_ms == 0 ? 0 : now_ms + ttl_ms;
}

class KeyView {
 public:
  KeyView() = default;
  KeyView(crdt::Policy policy, std::uint64_t now_ms) : policy_(policy), now_ms_(now_ms) {}

  void SetLife(Kind kind, const crdt::Row& life) { lives_[IndexOf(kind)] = crdt::LifeOf(life); }
  // Takes the key's next row in storage order, and returns whether it shows anything.
  bool Add(ByteView element, const crdt::Row& row);

  std::uint64_t now_ms() const { return now_ms_; }
  crdt::Type TypeOf(ByteView element) const { return crdt::TypeOf(policy_, element); }
  // Returns the time that is left to the whole set, map or counter.
  std::uint64_t TtlMsOf(Kind kind) const { return lives_[IndexOf(kind)].LeftAt(now_ms_); }
  // What was stamped before this instant has expired with its set, map or counter.
  std::uint64_t HorizonOf(Kind kind) const { return lives_[IndexOf(kind)].HorizonAt(now_ms_); }
  bool HasExpired(Kind kind, crdt::Stamp stamp) const {
    return EpochMilliseconds(stamp.wall()) < HorizonOf(kind);
  }
  crdt::Row WithoutExpired(Kind kind, crdt::Row row) const {
    return crdt::WithoutEnded(std::move(row), HorizonOf(kind));
  }

  // A write must be stamped above this, or a slow clock would put it into an expired collection.
  crdt::Stamp StampFloorOf(Kind kind) const { return lives_[IndexOf(kind)].Begin(); }
  // A write to a cell notes this horizon, so that the cell's expired part stays apart.
  std::uint64_t HorizonOfWrite(Kind kind, crdt::Stamp stamp) const {
    return lives_[IndexOf(kind)].HorizonAt(EpochMilliseconds(stamp.wall()));
  }
  // Judges a new TTL for a set, map or counter. With `if_empty` it applies only to an empty one.
  ExpiryChange JudgeExpiry(Kind kind, const crdt::NewEnd& end, bool is_empty, bool if_empty) const;
  // Returns the write to the life row that sets this deadline.
  crdt::WriteRequest LifeUntil(Kind kind, std::uint64_t deadline_ms) const {
    return crdt::EndOfLife(lives_[IndexOf(kind)], deadline_ms, now_ms_);
  }

 private:
  static constexpr std::size_t IndexOf(Kind kind) { return static_cast<std::size_t>(kind); }

  crdt::Policy policy_ = crdt::Policy::kSiblings;
  std::uint64_t now_ms_ = 0;
  std::array<crdt::Life, 4> lives_{};  // A register's entry stays empty.
  Bytes counter_;                      // The last fold that was added belongs to this counter.
  crdt::Fold fold_;
};

}  // namespace meridian::types
