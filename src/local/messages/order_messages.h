// The votes by slot of format 2, and how a node learns those that are left (local/ordered).
//
//     tell votes: from a slot on        ─>
//                                       <─        votes: a page of them; empty when none are left
//
// The other kinds and fields of the call were those of format 2's rounds. They keep their places in
// its bytes, and are ignored.

#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "base/codec.h"
#include "base/ids.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "crdt/row_update.h"
#include "local/messages/message.h"
#include "local/messages/replica_messages.h"

namespace meridian::local {

// What is decided in order: all keys of a placement whose tokens begin with the same 14 bits.
struct OrderSlot {
  PlacementId placement;
  std::uint16_t slot = 0;  // 0 .. 16383

  static OrderSlot Of(const crdt::RowKey& key) {
    return {key.placement, static_cast<std::uint16_t>(key.token().value >> kTokenBitsBelow)};
  }
  // The lowest token of the slot.
  Token token() const { return {std::uint64_t{slot} << kTokenBitsBelow}; }

  friend auto operator<=>(const OrderSlot&, const OrderSlot&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(placement, slot);
    codec::Require(slot < kCount, "no such slot");
  }

  static constexpr std::uint16_t kCount = 16384;
  static constexpr unsigned kTokenBitsBelow = 50;
};

// Each start of a node has ballots of its own, so that none is used for two proposals.
struct OrderBallot {
  std::uint64_t round = 0;  // 0: none
  Actor proposer;

  friend auto operator<=>(const OrderBallot&, const OrderBallot&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(round, proposer);
  }
};

// What a voter must not forget of a slot.
struct SlotVote {
  std::uint16_t slot = 0;
  OrderBallot promised;  // nothing below this is voted for
  OrderBallot accepted;  // the last proposal that was voted for
  bool is_open = false;  // it is not known whether its rows are written
  std::vector<crdt::RowUpdate> rows;

  friend bool operator==(const SlotVote&, const SlotVote&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(slot, promised, accepted, is_open, rows);
    codec::Require(slot < OrderSlot::kCount, "no such slot");
    codec::Require(is_open || rows.empty(), "rows of a proposal that is done");
  }
};

// Rows of one slot, by their storage keys. A promise repeats it with its rows, and ends it where
// they do if there are more.
struct OrderRange {
  Bytes from;
  Bytes to;  // exclusive
  std::uint32_t rows_max = 0;
  std::vector<StoredRow> rows{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(from, to, rows_max, rows);
  }
};

enum class OrderCallKind : std::uint8_t {
  kPrepare,
  kPromise,
  kAccept,
  kAccepted,
  kRefuse,
  kDone,
  kTellVotes,  // "tell me your votes from this slot on"; the ballot names the question
  kVotes,      // the answer, with the question's slot and ballot
};

struct OrderCall {
  static constexpr std::uint8_t kNumber = 63;
  static constexpr Needs kNeeds{
      .room = true, .incarnation = true, .same_view = true, .checked_disk = true};

  OrderCallKind kind = OrderCallKind::kPrepare;
  OrderSlot slot;
  OrderBallot ballot;
  std::vector<crdt::RowKey> keys;
  std::vector<crdt::Row> held;  // as many as keys were asked for
  std::vector<SlotVote> votes;
  std::vector<OrderRange> ranges{};  // of a prepare and its promise

  template <class Archive>
  void serialize(Archive& archive) {
    archive(kind, slot, ballot, keys, held, votes, ranges);
    codec::Require(kind <= OrderCallKind::kVotes, "unknown call");
    const bool has_vote = kind == OrderCallKind::kPromise || kind == OrderCallKind::kAccept ||
                          kind == OrderCallKind::kRefuse;
    codec::Require(!has_vote || votes.size() == 1, "one vote is expected");
  }
};

}  // namespace meridian::local
